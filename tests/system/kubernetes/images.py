"""Loads the release image into the container runtime, with the variants that an upgrade needs. This replaces the registry."""
import copy
import hashlib
import json

from tests.system.kubernetes.cluster import SANDBOX_IMAGE, shell

NAME = "registry.example/mainstay"
BOTH = "both-releases"
RELEASES = "usr/lib/mainstay/releases"


def load(place, archive, release, previous, previous_programs):
    """The tag `release` is the unchanged image. BOTH adds the previous daemon where its package would install it. The tag `previous` has
    only that daemon, and the previous tool. Their libraries go to /usr/lib, which the loader searches last."""
    shell(f"""mkdir -p {place}/{{image,added/{RELEASES}/{previous},removed/{{{RELEASES},usr/bin}}}}
              cd {place}
              tar -xf '{archive}' -C image
              strip -o added/{RELEASES}/{previous}/mainstayd '{previous_programs}/mainstayd'
              strip -o removed/usr/bin/mainstay '{previous_programs}/mainstay'
              ldd '{previous_programs}'/mainstay{{,d}} | grep -oP '=> \\K/\\S+' | sort -u | xargs cp -L -t added/usr/lib
              touch removed/{RELEASES}/.wh.{release}
              for layer in added removed; do tar -cf image/$layer.tar -C $layer --mode a+rX usr; done""")
    image = place / "image"
    (released,) = json.loads((image / "manifest.json").read_bytes())
    original = json.loads((image / released["Config"]).read_bytes())
    manifest = [{**released, "RepoTags": [f"{NAME}:{release}"]}]

    def derive(name, layers=(), **settings):
        config = copy.deepcopy(original)
        config.pop("history", None)
        config["config"].update(settings)
        config["rootfs"]["diff_ids"] += ["sha256:" + hashlib.sha256((image / layer).read_bytes()).hexdigest() for layer in layers]
        manifest.append({"Config": f"{len(manifest)}.json", "RepoTags": [name], "Layers": [*released["Layers"], *layers]})
        (image / manifest[-1]["Config"]).write_text(json.dumps(config), encoding="utf-8")
    derive(f"{NAME}:{BOTH}", ["added.tar"])
    derive(f"{NAME}:{previous}", ["added.tar", "removed.tar"])
    derive(SANDBOX_IMAGE, Entrypoint=["sleep", "infinity"])
    (image / "manifest.json").write_text(json.dumps(manifest), encoding="utf-8")
    shell(f"cd {image}; tar -c -- * | ctr images import -; rm -r {place}")
