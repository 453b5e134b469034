"""The procedures of docs/kubernetes.md, with the commands and files that the page shows. They work in the current directory."""
import pathlib
import re
import textwrap

from tests.system.kubernetes import images
from tests.system.kubernetes.cluster import ADDRESS, shell
from tests.system.s3 import stand_in

TOP = pathlib.Path(__file__).resolve().parents[3]
S3_ADDRESS = (ADDRESS, 9000)
S3_ENDPOINT = "http://%s:%d" % S3_ADDRESS
# With the default request, three pods would need six cores.
RESOURCES = "resources: {requests: {cpu: 100m}}"


def shown(heading, words, page="kubernetes.md"):
    """The only code block under the heading that contains the words. Of a console block, returns the commands without their output."""
    section = re.search(rf"^#+ {heading}\n(.*?)(?=^##|\Z)", (TOP / "docs" / page).read_text(encoding="utf-8"), re.S | re.M)[1]
    ((language, block),) = [found for found in re.findall(r"^ *```(\w+)\n(.*?)^ *```", section, re.S | re.M) if words in found[1]]
    block = textwrap.dedent(block)
    return "".join(re.findall(r"^\$ ((?:.*\\\n)*.*\n)", block, re.M)) if language == "console" else block


def follow(heading, *blocks, page="kubernetes.md"):
    return "".join(shell(shown(heading, words, page)) for words in blocks)


class Installer:
    """The steps that Kustomize and Helm share."""

    def __init__(self):
        pathlib.Path("plant").mkdir()
        pathlib.Path("s3-credentials").write_text(
            f"[default]\naws_access_key_id = {stand_in.KEY_ID}\naws_secret_access_key = {stand_in.SECRET}\n", encoding="ascii")
        self.recipient = shell("mainstay backup keygen --out recovery.key").split()[0]
        follow("Install the cluster", "init-ca", "token bootstrap", "create namespace")
        follow("Run backups, services and adapters", "create secret")

    def filled_in(self, text):
        """Enters the values that differ for each reader."""
        text = re.sub(r'\["?age1….*\]', f'["{self.recipient}"]', text)
        return text.replace("https://s3.plant.example", S3_ENDPOINT).replace("eu-central-1", stand_in.REGION)

    def save(self, name, text):
        pathlib.Path("plant", name).write_text(self.filled_in(text), encoding="utf-8")

    def use(self, checkout, tag):
        """Selects the manifests of a checkout, and an image."""
        shell(f"rm -rf config; mkdir config; cp -rL '{checkout}'/config/{{helm,kubernetes}} config")
        self.save_files(tag)


class Kustomize(Installer):
    def save_files(self, tag):
        kustomization = re.sub(r"newTag: [\d.]+", f"newTag: {tag}", shown("Install the cluster", "kind: Kustomization"))
        self.save("kustomization.yaml", kustomization.replace("[disks.yaml]", "[disks.yaml, definitions.yaml]"))
        self.save("disks.yaml", shown("Install the cluster", "volumeClaimTemplates")
                  + "  template: {spec: {containers: [{name: mainstayd, %s}]}}\n" % RESOURCES)
        self.save("definitions.yaml", shown("Run backups, services and adapters", "kind: StatefulSet"))
        self.save("backup.toml", shown("Back up to S3 manually", "[settings]", "backup.md").replace(
            "/etc/mainstay/", "/etc/mainstay-credentials/"))

    def apply(self):
        follow("Run backups, services and adapters", "create configmap")
        follow("Install the cluster", "apply -k")

    def restore(self):
        self.save("restore.yaml", pathlib.Path("config/kubernetes/restore.yaml").read_text(encoding="utf-8"))
        return follow("Restore the cluster", "delete pvc", "create secret", "apply -k")

    def uninstall(self):
        follow("Uninstall the cluster", "delete -k")


class Helm(Installer):
    def save_files(self, tag):
        self.save("values.yaml", re.sub("image: .*", f"image: {images.NAME}:{tag}", shown("Install with Helm", "image:")) + RESOURCES)

    def apply(self):
        follow("Install with Helm", "helm upgrade")

    def restore(self):
        self.uninstall()
        follow("Restore the cluster", "delete pvc")
        return shell(self.filled_in(shown("Restore with Helm", "restore.args")))

    def uninstall(self):
        follow("Uninstall the cluster", "helm uninstall")
