"""Parses each script of src/brokers/erlang with a broker's own Erlang, and looks up what it calls in that broker's code.

Comments in a script say where it is not expected to work:
    %% Releases: from 3.12               it is used only in these
    %% to 3.13: module:function/1 ...    it calls these only where they exist, which they must in those releases
"""
import pathlib
import re

from lab.installation import Installation
from lab.program import ROOT

FOLDER = ROOT / "src/brokers/erlang"
# Prints what a script calls, also through rpc and the variable Call, and whatever keeps it from being evaluated.
LOOK_UP = r"""
Listed = fun Listed({nil, _}) -> []; Listed({cons, _, Head, Tail}) -> [Head | Listed(Tail)] end,
Passed = fun Passed([{atom, _, M}, {atom, _, F}, List | _]) -> [{M, F, length(Listed(List))} | case {M, F} of
                 _ when M == rpc; M == timer -> Passed(Listed(List)); _ -> [] end];
             Passed([_ | Rest]) -> Passed(Rest);
             Passed([]) -> [] end,
Calls = fun Calls({call, _, {remote, _, {atom, _, M}, {atom, _, F}}, Args}) ->
                [{M, F, length(Args)} | [C || M == rpc, C <- Passed(Args)]] ++ Calls(Args);
            Calls({call, _, {var, _, 'Call'}, Args}) -> Passed(Args) ++ Calls(Args);
            Calls({'fun', _, {function, {atom, _, M}, {atom, _, F}, {integer, _, A}}}) -> [{M, F, A}];
            Calls({'fun', _, {function, _, _, _}}) -> error(name_is_computed);
            Calls({remote, _, _, _}) -> error(name_is_computed);
            Calls({call, _, {atom, _, apply}, _}) -> error(name_is_computed);
            Calls(Tuple) when is_tuple(Tuple) -> Calls(tuple_to_list(Tuple));
            Calls(List) when is_list(List) -> lists:flatmap(Calls, List);
            Calls(_) -> [] end,
[try
     {ok, Tokens, _} = erl_scan:string(os:getenv("SCRIPT_" ++ Name)),
     {ok, Expressions} = erl_parse:parse_exprs(Tokens),
     {ok, _} = erl_lint:exprs(Expressions, [{V, <<>>} || V <- ['_1', '_2', '_3', '_4']]),
     [io:format("~s ~s ~s:~s/~b~n", [Name, case erlang:function_exported(M, F, A) of true -> has; false -> lacks end, M, F, A])
      || {M, F, A} <- lists:usort(Calls(Expressions)), _ <- [code:ensure_loaded(M)]]
 catch _:Why -> io:format("~s fails ~0p~n", [Name, Why]) end || Name <- string:lexemes(os:getenv("SCRIPTS"), " ")]"""


def source_of(path):
    return re.sub(r'-include\("(.*)"\)\.', lambda found: source_of(FOLDER / found[1]), path.read_text())


def line_of(source):
    return " ".join(re.sub(r"(?m)^ *%.*", "", source).split())


def is_within(release, releases):
    bounds = {word: tuple(map(int, number.split("."))) for word, number in re.findall(r"(from|to) ([0-9.]+)", releases)}
    return bounds.get("from", release) <= release <= bounds.get("to", release)


SOURCES = {path.stem: source_of(path) for path in sorted(FOLDER.glob("*.erl"))}


def test_the_program_has_each_script_as_it_is_tested_and_uses_it(request):
    program = pathlib.Path(request.config.getoption("program")).read_bytes()
    assert [name for name, source in SOURCES.items() if line_of(source).encode() not in program] == []
    used = {name for path in ROOT.glob("src/*/*/*.cpp") for name in re.findall(r"erlang::k_(\w+)", path.read_text())}
    assert used == set(SOURCES)


def test_each_script_parses_and_calls_only_what_the_release_has(version):
    broker = Installation(version)
    release = tuple(map(int, broker.version.split(".")[:2]))
    used = {name: source for name, source in SOURCES.items()
            if all(is_within(release, releases) for releases in re.findall(r"(?m)^%% Releases: (.*)", source))}
    printed = [line.split(" ", 2) for line in broker.evaluate(
        LOOK_UP, SCRIPTS=" ".join(used), **{f"SCRIPT_{name}": line_of(source) for name, source in used.items()})]
    assert {name for name, _, _ in printed} == set(used)

    def is_excused(name, function):
        return any(function in functions.split() and not is_within(release, releases)
                   for releases, functions in re.findall(r"(?m)^%% ((?:from|to) [0-9. to]+): (.*)", used[name]))

    assert [" ".join(line) for line in printed if line[1] != "has" and not is_excused(line[0], line[2])] == []
