# bash completion for rmqha

# Reads a word as the shell would, but runs nothing: sets plain to its text, kept to the part that Bash leaves as it
# was typed when it puts in a completion, and quote to the quotation mark that is still open.
_rmqha_read() {
    local letter i before
    plain='' kept='' quote=''
    for ((i = 0; i < ${#1}; i++)); do
        letter=${1:i:1}
        if [[ $letter == \\ && $quote != \' ]]; then
            ((++i))
            plain+=${1:i:1}
        elif [[ $letter == "$quote" ]]; then
            quote='' kept=$before
        elif [[ -z $quote && $letter == [\'\"] ]]; then
            quote=$letter before=$kept kept=$plain
        else
            plain+=$letter
            [[ -n $quote || $COMP_WORDBREAKS != *"$letter"* ]] || kept=$plain
        fi
    done
}
_rmqha() {
    local line word rest=$COMP_LINE i plain kept quote files=
    local -a words=()
    COMPREPLY=()
    # Bash takes words apart at : and =, and wants what belongs to the last part alone.
    for ((i = 0; i <= COMP_CWORD; i++)); do
        word=${COMP_WORDS[i]}
        if ((i > 0)) && [[ $rest != [[:blank:]]* ]]; then
            words[-1]+=$word
        else
            words+=("$word")
        fi
        rest=${rest#"${rest%%[![:blank:]]*}"}
        rest=${rest#"$word"}
    done
    for i in "${!words[@]}"; do
        _rmqha_read "${words[i]}"
        words[i]=$plain
    done
    while IFS= read -r line; do
        if [[ $line == :files ]]; then
            files=1
        else
            line=${line%%$'\t'*}
            line=${line#"$kept"}
            # Names come from the broker: whatever they hold, the shell must take them as one word and run nothing.
            if [[ -z $quote || $line == *[\'\"\\\$\`!]* ]]; then
                printf -v line %q "$line"
                line=$quote$quote$line$quote$quote
            fi
            COMPREPLY+=("$line")
        fi
    done < <("$1" __complete "${words[@]:1}" 2>/dev/null)
    if [[ -n $files && ${#COMPREPLY[@]} == 0 ]]; then
        compopt -o default
    elif [[ -n $files ]]; then # beside other words
        while IFS= read -r line; do
            printf -v line %q "$line"
            COMPREPLY+=("$line")
        done < <(compgen -f -- "$plain")
    elif [[ ${COMPREPLY[*]} == *= ]]; then # a value follows
        compopt -o nospace
    fi
}
complete -F _rmqha rmqha
