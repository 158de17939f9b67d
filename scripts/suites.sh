# Reads the table of suites in tests/README.md. Source it after lib.sh.
# shellcheck shell=bash

# A line for each suite: its name, its minutes, and the paths that it guards.
suite_rows() {
    awk -F '|' '/^\| `[a-z-]+` \| [0-9]+ \|/ { gsub("`", ""); $0 = $2 $3 $5; print }' "$RMQHA_ROOT/tests/README.md" |
        while read -r name minutes paths; do
            # "src/{a,b}" stands for both
            printf '%s %s %s\n' "$name" "$minutes" "$(awk -v RS='[ \n]+' -F '[{,}]' '
                NF == 1 { printf "%s ", $1 } NF > 1 { for (i = 2; i < NF; ++i) printf "%s%s ", $1, $i }' <<<"$paths")"
        done
}

is_suite() { grep -qxF -- "$1" < <(suite_rows | cut -d ' ' -f 1); }

list_suites() {
    local name minutes paths
    printf '%-21s %7s  %s\n' SUITE MINUTES GUARDS
    suite_rows | while read -r name minutes paths; do
        printf '%-21s %7s  %s\n' "$name" "$minutes" "$(fold -s -w 49 <<<"$paths" | sed -e 's/ $//' -e "1!s/^/$(printf '%31s' '')/")"
    done
}

minutes_of() { suite_rows | awk -v chosen=" $* " 'index(chosen, " " $1 " ") { sum += $2 } END { print sum }'; }

# The suites that guard a file which differs from this commit. A path guards itself and all below it.
suites_guarding() {
    {
        git -C "$RMQHA_ROOT" diff -z --name-only --no-renames "$1" --
        git -C "$RMQHA_ROOT" ls-files -z --others --exclude-standard
    } | tr '\0' '\n' | awk 'NR == FNR { rows[NR] = $0; count = NR; next } { changed[$0] }
        END {
            for (row = 1; row <= count; ++row) {
                found = 0
                for (i = split(rows[row], words, " "); i > 2; --i)
                    for (file in changed) found += index(file "/", words[i] "/") == 1
                if (found) print words[1]
            }
        }' <(suite_rows) -
}
