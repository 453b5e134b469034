"""Finds things in schemas/openapi.yaml."""
import pathlib

DOCUMENT = pathlib.Path("schemas/openapi.yaml")
METHODS = ("get", "put", "post", "patch", "delete")


def resolved(document, value):
    """What a "$ref" leads to; raises KeyError when that is nothing."""
    while isinstance(value, dict) and "$ref" in value:
        place = document
        for part in value["$ref"].removeprefix("#/").split("/"):
            place = place[part.replace("~1", "/").replace("~0", "~")]
        value = place
    return value


def walk(value, path=""):
    yield path, value
    items = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for name, item in items:
        yield from walk(item, f"{path}/{str(name).replace('~', '~0').replace('/', '~1')}")
