# fish completion for rmqha
function __rmqha_complete
    set -l words (commandline -opc) (commandline -ct)
    for line in ($words[1] __complete $words[2..] 2>/dev/null)
        if test "$line" = :files
            set -l key (string match -r -- '^[^=]*=|^' (commandline -ct))
            string replace -r -- '^' "$key" (__fish_complete_path (string replace -r -- '^[^=]*=' '' (commandline -ct)))
        else
            echo $line
        end
    end
end
complete -c rmqha -f -a '(__rmqha_complete)'
