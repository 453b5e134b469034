"""Finds the constructs that are valid OpenAPI, but that generators turn into clients that do not work."""
from tests.system.openapi.document import METHODS, resolved, walk


def types_of(schema):
    named = schema.get("type")
    return named if isinstance(named, list) else [named]


def schemas_in(document, value, path, seen):
    """Yields (path, schema) of everything in `value`, and of what it refers to."""
    for place, part in walk(value, path):
        if not isinstance(part, dict) or "/examples/" in place or place.endswith("/properties") or id(part) in seen:
            continue
        seen.add(id(part))
        yield place, part
        if "$ref" in part:
            yield from schemas_in(document, resolved(document, part), part["$ref"], seen)


def of_schema(document, schema):
    if "integer" in types_of(schema) and schema.get("format") != "int64":
        yield "an integer without 'format: int64' gets 32 bits"
    if "anyOf" in schema:
        yield "NSwag turns anyOf into an empty class that cannot be null"
    others = schema.get("additionalProperties")
    for name, field in schema.get("properties", {}).items():
        field = resolved(document, field)
        if isinstance(others, dict) and others.get("type") not in (None, field.get("type")):
            yield f"in TypeScript, the type of additionalProperties also applies to '{name}'"
        if "default" in field:
            yield f"a default makes '{name}' required in generated types. Put it in the description"
        if not {"type", "enum", "oneOf"} & set(field):
            yield f"'{name}' has no type, so C# rejects null. See the top of the document"


def of_request(document, schema):
    for name, field in schema.get("properties", {}).items():
        field = resolved(document, field)
        has_zero = field.get("type") in ("integer", "number", "boolean") or "enum" in field or field.get("format") == "date-time"
        if has_zero and name not in schema.get("required", []) and "null" not in types_of(field):
            yield f"C# sends '{name}' even if it is not set. See the top of the document"


def of_operation(document, operation, shared_parameters):
    parameters = [resolved(document, each) for each in shared_parameters + operation.get("parameters", [])]
    if len({each["name"].lower() for each in parameters}) < len(parameters):
        yield "two parameters have the same name"
    for each in parameters:
        if resolved(document, each["schema"]).get("format") == "date-time":
            yield f"NSwag sends '{each['name']}' without its UTC offset. Use QueryTime"
    bodies = [resolved(document, response).get("content", {}).get("application/json", {}).get("schema")
              for status, response in operation["responses"].items() if status.startswith("2")]
    if {} in bodies:
        yield "the response has no type, so C# rejects null. See the top of the document"
    if len({str(body.get("$ref") or body.get("properties")) for body in bodies if body}) > 1:
        yield "NSwag throws for a success whose type differs from that of the first"


def mistakes(document):
    for path, schema in schemas_in(document, document, "", set()):
        yield from (f"{path}: {text}" for text in of_schema(document, schema))
        # A client can do without the other forms of a whole request.
        objects = [form for form in schema.get("oneOf", []) if "object" in types_of(resolved(document, form))]
        if len(objects) > 1 and not path.endswith("/requestBody/content/application~1json/schema"):
            yield f"{path}: NSwag knows only the first object of a oneOf. Write it like Condition"
    seen = set()
    for path, item in document["paths"].items():
        for method in sorted(item.keys() & METHODS):
            yield from (f"{method} {path}: {text}" for text in of_operation(document, item[method], item.get("parameters", [])))
            for place, schema in schemas_in(document, item[method].get("requestBody"), f"{method} {path}", seen):
                yield from (f"{place}: {text}" for text in of_request(document, schema))
