"""Runs aiosmtpd on loopback, and stores the messages in a maildir: mail_server.py PORT MAILDIR none|starttls|implicit CERTIFICATE KEY"""
import asyncio
import signal
import ssl
import sys

from aiosmtpd.controller import Controller
from aiosmtpd.handlers import Mailbox


class Handler(Mailbox):
    deferrals = 0

    async def auth_GSSAPI(self, _server, _arguments):
        """Exchange offers Kerberos, which a node cannot use."""
        return False

    async def handle_DATA(self, server, session, envelope):
        response = await super().handle_DATA(server, session, envelope)
        await asyncio.sleep(22 if "slow@example.org" in envelope.rcpt_tos else 0)
        return response

    async def handle_RCPT(self, _server, session, envelope, address, _options):
        if "." not in session.host_name:
            return "504 the greeting needs a fully qualified name"
        if address.startswith("departed@"):
            return f"550 {address} is unknown"
        if address.startswith("greylisted@") and self.deferrals < 2:
            self.deferrals += 1
            return "451 try again later"
        envelope.rcpt_tos.append(address)
        return "250 OK"


def main(port, maildir, tls, certificate, key):
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(certificate, key)
    options = {"none": {}, "implicit": {"ssl_context": context},
               "starttls": {"tls_context": context, "require_starttls": True, "auth_required": True,
                            "auth_callback": lambda _, user, password: (user.split(b"@")[0], password) == (b"mainstay", b"correct horse")}}
    Controller(Handler(maildir), "127.0.0.1", int(port), server_hostname="localhost", ready_timeout=60, **options[tls]).start()
    print("listening", flush=True)
    signal.pause()


if __name__ == "__main__":
    main(*sys.argv[1:])
