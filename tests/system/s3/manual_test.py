"""Follows docs/backup.md with the S3 stand-in. real_servers_test.py follows it with SeaweedFS and OpenSSH.

    python3 -m tests.system.s3.manual_test --build DIR
"""
import os
import time
from unittest import mock

from tests.system.lab.cases import run_tests
from tests.system.lab.client import Client
from tests.system.s3 import remote_case, stand_in


class StandInTest(remote_case.RemoteStorageCase):
    def test_a_bucket_in_which_the_nodes_may_not_delete(self):
        server = stand_in.start()
        self.addCleanup(server.shutdown)
        repository = self.use_bucket(f"http://127.0.0.1:{server.server_port}", "locked", stand_in)
        self.write_and_lose_the_cluster()
        self.check_records(self.restore("restored", repository)[0])

    def test_a_slow_upload_is_not_aborted(self):
        serve, slow_uploads = stand_in.Handler.serve_in_turn, []

        def serve_slowly(handler, bucket, key, query, headers, body):
            if "/rows-" in key and len(body) > 100_000:
                slow_uploads.append(key)
                time.sleep(12)  # A small request may take only ten seconds.
            serve(handler, bucket, key, query, headers, body)

        server = stand_in.start()
        self.addCleanup(server.shutdown)
        self.use_bucket(f"http://127.0.0.1:{server.server_port}", "plain", stand_in)
        Client(self.cluster.endpoints).put("parts", "drawing", os.urandom(120_000).hex())
        with mock.patch.object(stand_in.Handler, "serve_in_turn", serve_slowly):
            self.cluster.run_tool("backup", "run", "--full", "--wait", seconds=120)
        self.assertEqual(1, len(slow_uploads))


if __name__ == "__main__":
    run_tests(remote_case.OPTIONS)
