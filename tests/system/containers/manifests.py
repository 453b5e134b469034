"""The manifests of config/kubernetes, as a cluster would get them; and how they are judged.

    python3 -m tests.system.containers.manifests

judges them by the typed models of the Kubernetes client (Debian package python3-kubernetes): unknown members, wrong types, what is
missing. The options that they set must be options of a node. The kustomization of docs/kubernetes.md is judged, too.
"""
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap
from typing import Any

import yaml

from tests.system.lab.cases import skip_module

BASE = pathlib.Path("config/kubernetes")
PLAIN = {"str": str, "int": int, "bool": bool, "float": float, "object": object}
# Members that came after the models of Debian 12 (Kubernetes 1.22).
LATER = {("V1StatefulSetSpec", "ordinals"): "dict(str, int)"}


# Some builds of kubectl ask a cluster for its version first.
ALONE = ("unshare", "--map-root-user", "--net")


def rendered(folder: pathlib.Path = BASE) -> list[dict[str, Any]]:
    done = subprocess.run([*ALONE, "kubectl", "kustomize", folder], capture_output=True, text=True, check=False, timeout=60)
    if done.returncode != 0:
        raise SystemExit(f"kubectl kustomize {folder}: {done.stderr}")
    return list(yaml.safe_load_all(done.stdout))


def judge(kind: str, value: Any, place: str) -> list[str]:
    """What is wrong with it as a value of this model."""
    from kubernetes import client
    inner = re.fullmatch(r"(list\[|dict\(str, )(.*)[\])]", kind)
    if kind in PLAIN:
        return [] if isinstance(value, PLAIN[kind]) else [f"{place}: {value!r} is no {kind}"]
    if inner:
        expected = list if inner[1] == "list[" else dict
        if not isinstance(value, expected):
            return [f"{place}: a {expected.__name__} is expected"]
        items = enumerate(value) if isinstance(value, list) else value.items()
        return [wrong for name, item in items for wrong in judge(inner[2], item, f"{place}/{name}")]
    if not isinstance(value, dict):
        return [f"{place}: members of {kind} are expected"]
    model = getattr(client, kind)
    members = {name: (attribute, model.openapi_types[attribute]) for attribute, name in model.attribute_map.items()}
    wrong = []
    for name, item in value.items():
        if (kind, name) in LATER:
            wrong += judge(LATER[kind, name], item, f"{place}/{name}")
        elif name in members:
            wrong += judge(members[name][1], item, f"{place}/{name}")
        else:
            wrong.append(f"{place}: {kind} has no {name}")
    try:
        model(**{members[name][0]: item for name, item in value.items() if name in members})
    except ValueError as error:
        wrong.append(f"{place}: {error}")
    return wrong


def judge_document(document: dict[str, Any]) -> list[str]:
    from kubernetes import client
    group, _, version = document["apiVersion"].rpartition("/")
    kind, name = document["kind"], document["metadata"]["name"]
    api = getattr(client, (group or "core").capitalize() + version.capitalize() + "Api", None)
    if not hasattr(api, "create_namespaced_" + re.sub("(?<!^)(?=[A-Z])", "_", kind).lower()):
        return [f"{document['apiVersion']} has no {kind}"]
    return judge(version.capitalize() + kind, document, f"{kind} {name}")


def as_documented() -> list[dict[str, Any]]:
    page = pathlib.Path("docs/kubernetes.md").read_text(encoding="utf-8")
    shown = [textwrap.dedent(block) for block in re.findall(r"^ *```yaml\n(.*?)^ *```", page, re.DOTALL | re.MULTILINE)]
    with tempfile.TemporaryDirectory() as place:
        folder = pathlib.Path(place, "plant")
        folder.mkdir()
        patches = [block for block in shown if "kind: StatefulSet" in block]
        names = [f"patch-{number}.yaml" for number in range(len(patches))]
        for name, patch in zip(names, patches):
            (folder / name).write_text(patch, encoding="utf-8")
        kustomization = shown[0].replace("[disks.yaml]", str(names))
        # The kubectl of Debian 12 takes folders by their former name only, newer ones by both.
        (folder / "kustomization.yaml").write_text(kustomization.replace("resources: [..", "bases: [.."), encoding="utf-8")
        shutil.copytree(BASE, pathlib.Path(place, BASE))
        return rendered(folder)


def judge_node(pod: dict[str, Any], restore: dict[str, Any]) -> list[str]:
    """Checks the hook that protects the quorum, and that the page and the restore job agree with the node's variables."""
    node, page = pod["containers"][0], pathlib.Path("docs/operations-reference.md").read_text(encoding="utf-8")
    wait = re.search(r"mainstay can-stop --wait (\d+)m", " ".join(node["lifecycle"]["preStop"]["exec"]["command"]))
    wrong = [] if wait and int(wait[1]) * 60 + 60 <= pod["terminationGracePeriodSeconds"] else [
        "the preStop hook must run `mainstay can-stop`, and the grace period must outlast its wait"]
    fixed = {variable["name"] for variable in node["env"]} - {"NAMESPACE", "MAINSTAY_ENDPOINTS", "MAINSTAY_CA"}
    wrong += [f"the page does not say that {name} overrides mainstay-options" for name in sorted(fixed) if f"`{name}`" not in page]
    return wrong + [f"the restore job has another {variable['name']} than the nodes" for variable in restore["containers"][0]["env"]
                    if variable not in node["env"] and variable["name"] != "MAINSTAY_NODE_ID"]


def main() -> None:
    if shutil.which("kubectl") is None:
        skip_module("kubectl is not on the PATH")
    if subprocess.run([*ALONE, "true"], check=False, timeout=60).returncode != 0:
        skip_module("this user cannot create a network namespace")
    restore = list(yaml.safe_load_all((BASE / "restore.yaml").read_text(encoding="utf-8")))
    region = list(yaml.safe_load_all((BASE / "region.yaml").read_text(encoding="utf-8")))
    documents = rendered() + as_documented() + restore + region
    wrong = [problem for document in documents for problem in judge_document(document)]
    options = pathlib.Path("docs/configuration.md").read_text(encoding="utf-8") + "`MAINSTAY_ENDPOINTS` `MAINSTAY_CA`"
    pod = next(document for document in documents if document["kind"] == "StatefulSet")["spec"]["template"]["spec"]
    wrong += judge_node(pod, restore[-1]["spec"]["template"]["spec"])
    node = pod["containers"][0]
    names = [variable["name"] for variable in node["env"] if variable["name"].startswith("MAINSTAY_")]
    wrong += [f"{name} is no option" for name in names if f"`{name}`" not in options]
    if wrong or not names:
        sys.exit("\n".join(wrong) or "no options were found")
    print(f"{len(documents)} manifests are valid")


if __name__ == "__main__":
    main()
