"""Records results of a released tool in a transcript: it replaces each line "?" with the output and exit code of the command above.

    python3 -m tests.compat.record_commands --release RELEASE --build DIR [--nodes DIR] NAME

Times, identifiers, counters and known prose fields become placeholders. Review the result, and replace the remaining prose with "…".
"""
import argparse
import contextlib
import json
import re
import time

from tests.compat.releases import RELEASED
from tests.compat.scenes import scene_of
from tests.compat.transcript import PLACEHOLDERS, document_in, parse, squeezed

PROSE_FIELDS = {"detail", "title", "why", "mend", "risk", "evidence", "reason", "problem", "trouble", "result", "plan",
                "release", "message", "text"}
STABLE_NUMBERS = {"version", "status", "id", "exit_code", "position", "of", "count", "imported", "refused", "scale"}
MASKS = ((r"\b(full|part)-[0-9a-f]{16}[\w-]+", r"\1-<word>"),
         (PLACEHOLDERS["<time>"], "<time>"), (r"\b[0-9a-f]{16,}\b", "<id>"), (r"127\.0\.0\.1:\d+", "127.0.0.1:<n>"),
         (r"\b(revision|term|entry|entries|epoch) \d+", r"\1 <n>"), (r"\b\d+(\.\d+)? ?(ms|s|[KMG]i?B)\b", "…"), (r"\b\d{5,}\b", "<n>"),
         (r"\b(mst_|age1)[\w-]+", r"\1<word>"))


def masked_text(text):
    for pattern, placeholder in MASKS:
        text = re.sub(pattern, placeholder, text)
    return text


def masked_value(value, name=""):
    if isinstance(value, dict):
        return {field: part if field == "value" else masked_value(part, field) for field, part in value.items()}
    if isinstance(value, list):
        return [masked_value(item, name) for item in value]
    if isinstance(value, str):
        return "…" if name in PROSE_FIELDS else masked_text(value)
    return "<number>" if type(value) in (int, float) and name not in STABLE_NUMBERS else value


def masked_line(line):
    if document_in(line) is None:
        return masked_text(squeezed(line))
    masked = masked_value(json.loads(line))
    return line if masked == json.loads(line) else json.dumps(masked, ensure_ascii=False, separators=(",", ":"))


def record(release, name, build, nodes):
    path = RELEASED / release / "commands" / f"{name}.txt"
    text = path.read_text(encoding="utf-8")
    lines = text.split("\n")
    with contextlib.ExitStack() as cleanups:
        scene = scene_of(path)(release, build, nodes, cleanups)
        for step in parse(text):
            if step.lines == ["?"]:
                time.sleep(1.5 if step.kind == "~" else 0)  # A repeated command shows a state that needs time to settle.
                run = scene.run(step.command)
                result = [masked_line(line) for line in run.stdout.replace(str(scene.place), "…").splitlines()]
                result += [f"[exit {run.returncode}]"] if run.returncode else []
                lines[step.line] = "\n".join(result) if result else None
            elif run := scene.play(step):
                raise SystemExit(f"{path}:{step.line}: {step.command}\nexit code {run.returncode}\n{run.stdout}{run.stderr}")
    path.write_text("\n".join(line for line in lines if line is not None), encoding="utf-8")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--release", required=True)
    parser.add_argument("--build", required=True, help="build directory of that release")
    parser.add_argument("--nodes", help="another build directory for the nodes (the transcript `upgrade` needs mainstayd-lab)")
    parser.add_argument("name", help="the transcript, as SCENE or SCENE-TOPIC")
    options = parser.parse_args()
    record(options.release, options.name, options.build, options.nodes or options.build)
