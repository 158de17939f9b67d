"""Compares src/foundations/release/catalog.inc with what an installed broker's own Erlang reads from its files."""
import re

import pytest

from lab.installation import Installation
from lab.program import ROOT

READ = r"""
Say = fun(Kind, Name) -> io:format("~s ~s~n", [Kind, Name]) end,
[application:load(list_to_atom(filename:basename(F, ".app"))) || A <- Apps, F <- filelib:wildcard(A ++ "/*.app")],
[Say(plugin, A) || {A, _, _} <- application:loaded_applications()],
{Translations, AllMappings, _} = Schema,
Refused = [cuttlefish_translation:mapping(T) || T <- Translations,
    {invalid, Why} <- [catch (cuttlefish_translation:func(T))([])], string:find(Why, "is unsupported") /= nomatch],
Mappings = [M || M <- AllMappings, not lists:member(cuttlefish_mapping:mapping(M), Refused)],
[Say(setting, string:join(Key, ".")) || M <- Mappings,
    Key <- [cuttlefish_mapping:variable(M) | try cuttlefish_mapping:aliases(M) catch _:_ -> [] end]],
[Say(Kind, string:join(cuttlefish_mapping:variable(M), ".")) || M <- Mappings,
    Validator <- cuttlefish_mapping:validators(M),
    Kind <- maps:get(Validator, #{"file_accessible" => [needs_file], "pem_file" => [needs_file, needs_pem]}, [])],
Declared = [{Kind, Name, Fields} || A <- Apps, F <- filelib:wildcard(A ++ "/rabbit*.beam"),
    {ok, {_, [{attributes, All}]}} <- [beam_lib:chunks(F, [attributes])],
    {Kind, Values} <- All, {Name, #{} = Fields} <- Values],
[Say(flag, Name) || {rabbit_feature_flag, Name, _} <- Declared],
[Say(required, Name) || {rabbit_feature_flag, Name, #{stability := required}} <- Declared],
[Say(maps:get(Phase, #{permitted_by_default => deprecated, denied_by_default => denied}, removed), Name)
    || {rabbit_deprecated_feature, Name, #{deprecation_phase := Phase}} <- Declared]"""


def number(text):
    return tuple(map(int, text.split(".")))


def catalogued(version):
    """The entries of that version, and whether the catalog has exactly that release."""
    rows = re.findall(r'\{Item::(\w+), "(.*)", "(.*)"\}', (ROOT / "src/foundations/release/catalog.inc").read_text())
    first, last = next((number(a), number(b)) for kind, a, b in rows if kind == "series" and number(a)[:2] == version[:2])
    nearest = min(max(version, first), last)
    entries = set()
    for kind, name, runs in rows:
        if kind not in ("series", "erlang", "refused_value"):
            if any(number(a) <= nearest and (not b or nearest < number(b)) for a, b in (run.split("-") for run in runs.split())):
                entries.add(("required" if kind.startswith("required") else kind, name))
    return entries, nearest == version


@pytest.mark.main
def test_the_catalog_agrees_with_the_broker(version):
    """Debian's builds, and patch releases that the catalog does not cover, may have more entries, but not fewer."""
    broker = Installation(version)
    if list(broker.plugins.glob("*.ez")):
        pytest.skip("its plugins are archives")
    installed = {tuple(re.sub(r"\$\w+", "*", line).split(" ", 1)) for line in broker.evaluate(READ)}
    entries, exact = catalogued(number(broker.version))
    debian = broker.home.startswith("/usr/lib/")
    if debian and ("denied", "transient_nonexcl_queues") in entries:  # Debian patches that denial out
        installed = installed - {("deprecated", "transient_nonexcl_queues")} | {("denied", "transient_nonexcl_queues")}
    wrong = [f"only in the catalog: {kind} {name}" for kind, name in sorted(entries - installed)]
    for kind, name in sorted(installed - entries):
        is_library = kind == "plugin" and (not name.startswith("rabbitmq_") or name == "rabbitmq_prelaunch")
        if not is_library and ((exact and not debian) or kind in ("required", "denied", "removed")):
            wrong.append(f"only in {broker.version}: {kind} {name}")
    assert not wrong
