"""Compares what rmqha prints in JSON with share/answers.schema.json.

Stricter than the schema, which lets later releases add keys: here a record may only have the keys that are listed.
"""
import functools
import json
import os
import re
import shlex
from pathlib import Path
from typing import Any, Iterable, Iterator, Optional, Sequence
from urllib.parse import unquote

from jsonschema import Draft202012Validator, ValidationError  # type: ignore[import]

SCHEMA = Path(__file__).resolve().parents[2] / "share" / "answers.schema.json"
DEFINITIONS: dict[str, Any] = json.loads(SCHEMA.read_text())["$defs"]
COMMANDS = [name.split() for name in DEFINITIONS if name[0].islower() and not name.endswith(" item")]
# The global options that take no value.
FLAGS = {"--tls", "--insecure", "--runner-sudo", "--quiet", "--verbose", "--dry-run", "--yes"}
# These options ask for text, in any format.
TEXT_OPTIONS = {"--help", "--help-all", "-h", "--version", "--emit", "--print"}
# These print a line for each message, queue or event, also with --format json.
SEVERAL_OBJECTS = {"consume", "queue sync", "queue repair", "queue migrate", "failover run", "site run", "monitor record"}
SPACE = re.compile(r"\s*")


def command_of(argv: Sequence[str]) -> tuple[str, Optional[str]]:
    """The words of the command, and "json" or "ndjson" if the line asks for that."""
    words = list(argv[next((i + 1 for i, word in enumerate(argv) if os.path.basename(word) == "rmqha"), 1):])
    words = [part for word in words for part in (word.split("=", 1) if word.startswith("--") else [word])]
    if "--" in words:
        words = words[:words.index("--")]
    pairs = list(zip([""] + words, words))
    command: list[str] = []
    for before, word in pairs:
        if word.startswith("-") or (before.startswith("--") and before not in FLAGS):
            continue
        if command or any(known[0] == word for known in COMMANDS):
            command.append(word)
            if command in COMMANDS or all(known[:len(command)] != command for known in COMMANDS):
                break
    formats = [word for before, word in pairs if before == "--format"]
    wants_text = not TEXT_OPTIONS.isdisjoint(words) or (command[:2] == ["cluster", "init"] and "-" in words)
    return " ".join(command), formats[-1] if formats and formats[-1] in ("json", "ndjson") and not wants_text else None


def closed(schema: Any) -> Any:
    """The schema without references, which are slow, and with records that allow no other keys."""
    if not isinstance(schema, dict):
        return schema
    result = {key: value for key, value in schema.items() if key != "$ref"}
    for key in result.keys() & {"items", "additionalProperties"}:
        result[key] = closed(result[key])
    if "anyOf" in result:
        result["anyOf"] = [closed(one) for one in result["anyOf"]]
    if "properties" in result:
        result["properties"] = {key: closed(value) for key, value in result["properties"].items()}
        result.setdefault("additionalProperties", False)
    if "$ref" in schema:
        result["allOf"] = [closed(DEFINITIONS[unquote(schema["$ref"]).removeprefix("#/$defs/")])]
    return result


def parts_of(schema: Any) -> Iterator[dict[str, Any]]:
    """The schema, and all schemas in it."""
    if isinstance(schema, dict):
        yield schema
        for part in (schema.get("items"), schema.get("additionalProperties"), *schema.get("anyOf", []),
                     *schema.get("properties", {}).values()):
            yield from parts_of(part)


ENUM_WORDS = {word for one in DEFINITIONS.values() for part in parts_of(one) for word in part.get("enum", [])}


@functools.cache
def validator_of(name: str) -> Any:
    return Draft202012Validator(closed(DEFINITIONS[name]))


def thinned(value: Any) -> tuple[Any, Any]:
    """The value with one item of each shape in its arrays, and its own shape: its keys, types and words of enums.

    The schema tells no more than shapes apart, and validating thousands of items would take seconds.
    """
    if isinstance(value, dict):
        parts = {key: thinned(one) for key, one in value.items()}
        return {key: part[0] for key, part in parts.items()}, tuple((key, part[1]) for key, part in parts.items())
    if isinstance(value, list):
        by_shape = {shape: one for one, shape in map(thinned, value)}
        return list(by_shape.values()), frozenset(by_shape)
    if isinstance(value, float):
        return value, int if value.is_integer() else float
    return value, value if isinstance(value, str) and value in ENUM_WORDS else type(value)


def explained(errors: Iterable[ValidationError]) -> Iterator[str]:
    for error in errors:
        path = "$" + "".join("[]" if isinstance(step, int) else f".{step}" for step in error.absolute_path)
        if error.context:  # of the alternatives, the nearest one
            branches: dict[int, list[ValidationError]] = {}
            for one in error.context:
                branches.setdefault(one.relative_schema_path[0], []).append(one)
            of_its_type = [branch for branch in branches.values()
                           if not any(one.validator == "type" and not one.relative_path for one in branch)]
            yield from min((list(explained(branch)) for branch in of_its_type or branches.values()), key=len)
        elif error.validator == "additionalProperties":
            for key in sorted(error.instance.keys() - error.schema["properties"].keys()):
                yield f"{path}: the key '{key}' is not in the schema"
        else:
            yield f"{path}: {error.message[-200:]}"


def violations(argv: Sequence[str], stdout: str) -> list[str]:
    """How the output of this command line breaks the contract. Each begins with the command."""
    command, form = command_of(argv)
    if form is None or not stdout.strip():
        return []
    if command not in DEFINITIONS:
        return [f"{command or 'unknown command'}: no definition in {SCHEMA.name}"]
    found, objects, rest, at = [], [], stdout.strip(), 0
    decoder = json.JSONDecoder()
    while at < len(rest):
        try:
            value, end = decoder.raw_decode(rest, at)
        except json.JSONDecodeError:
            found.append(f"not JSON: {rest[at:at + 80]!r}")
            break
        objects.append(value)
        if form == "ndjson" and "\n" in rest[at:end]:
            found.append("an object takes several lines")
        space = SPACE.match(rest, end)
        at = space.end() if space else end
    name = f"{command} item" if form == "ndjson" and f"{command} item" in DEFINITIONS else command
    if len(objects) > 1 and name == command and command not in SEVERAL_OBJECTS:
        found.append(f"{len(objects)} objects instead of one")
    for value in thinned(objects)[0]:
        found += explained(validator_of(name).iter_errors(value))
    return [f"{name}: {text}" for text in dict.fromkeys(found)]


def validate(argv: Sequence[str], stdout: str) -> None:
    """Fails if the output breaks the contract. With RMQHA_CONTRACT_LOG=FILE, appends the violations to FILE instead."""
    found = violations(argv, stdout)
    if found and (log := os.environ.get("RMQHA_CONTRACT_LOG")):
        with open(log, "a", encoding="utf-8", errors="backslashreplace") as file:
            file.write("".join(f"{text}\t{shlex.join(argv)!r}\n" for text in found))
    elif found:
        raise AssertionError("\n".join([shlex.join(argv), f"does not agree with share/{SCHEMA.name}:", *found]))
