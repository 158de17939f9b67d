# Shared by scripts/*: source it, do not run it. Needs bash.
# shellcheck shell=bash

RMQHA_ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
readonly RMQHA_ROOT

# The versions that the build needs, and where scripts/toolchain unpacks them.
readonly RMQHA_GCC=16 RMQHA_CMAKE=4.4 RMQHA_TOOLCHAIN=$RMQHA_ROOT/build/toolchain

# What the program takes besides: tools, and the libraries CONTRIBUTING.md agrees on.
# shellcheck disable=SC2034 # for those who source this
readonly -a RMQHA_PROGRAM_PACKAGES=(
    libc6-dev binutils ninja-build mold pkg-config
    librabbitmq-dev libcurl4-openssl-dev libcli11-dev nlohmann-json3-dev libfmt-dev libtomlplusplus-dev libpcre2-dev libssl-dev
    libmicrohttpd-dev zlib1g-dev libjs-chart.js
)
# What a cross build for arm64 takes besides, with the libraries of scripts/link-static.
# shellcheck disable=SC2034
readonly -a RMQHA_ARM64_PACKAGES=(
    binutils-aarch64-linux-gnu qemu-user
    lib{c6,rabbitmq,curl4-openssl,fmt,pcre2,ssl,microhttpd,gnutls28,unistring,zstd}-dev:arm64 zlib1g-dev:arm64
)
# With its manual pages, and the tests.
# shellcheck disable=SC2034
readonly -a RMQHA_BUILD_PACKAGES=("${RMQHA_PROGRAM_PACKAGES[@]}" scdoc catch2)

# What the suite basics takes besides.
# shellcheck disable=SC2034
readonly -a RMQHA_BASICS_PACKAGES=(rabbitmq-server python3-pika)

# What the other live tests take: pytest, applications, those who are served, a browser, and what hosts are made of. They run as
# processes of the tests, never as services.
# shellcheck disable=SC2034
readonly -a RMQHA_LIVE_PACKAGES=(
    python3-pytest python3-pika python3-yaml python3-celery python3-oslo.messaging python3-paho-mqtt python3-qpid-proton
    haproxy prometheus prometheus-alertmanager openssh-server microsocks tinyproxy-bin openssl chromium nftables
    rabbitmq-server iproute2 sudo curl procps systemd dbus logrotate
)

# What scripts/brokers can get, the oldest first.
# shellcheck disable=SC2034
readonly -a RMQHA_BROKER_VERSIONS=(3.8 3.10 3.12 3.13 4.0 4.1 4.2 4.3)

# The series of the RabbitMQ in the directory RMQHA_SERVER, such as 4.4; nothing if there is none.
supplied_series() {
    [ -z "${RMQHA_SERVER-}" ] || compgen -G "$RMQHA_SERVER/plugins/rabbit-[0-9]*" | sed -E 's/.*rabbit-([0-9]+[.][0-9]+).*/\1/;q'
}

say() { printf '%s: %s\n' "${0##*/}" "$*" >&2; }
die() {
    say "error: $*"
    exit 69
}

# Prints how long the phase NAME took, which began when $SECONDS was START: took NAME START.
took() {
    local seconds=$((SECONDS - $2))
    say "$(printf '%s took %d:%02d' "$1" $((seconds / 60)) $((seconds % 60)))"
}

# Runs a command as root: directly, or through sudo without ever waiting for a password on a pipe.
as_root() {
    if [ "$(id -u)" -eq 0 ]; then
        "$@"
    elif command -v sudo >/dev/null; then
        if [ -t 0 ] || [ -t 2 ]; then sudo -- "$@"; else sudo -n -- "$@"; fi
    else
        die "\"$1\" needs root: run as root, or install sudo"
    fi
}

# Prints the path of micromamba, or nothing. sudo changes PATH: what runs through it is given RMQHA_MICROMAMBA.
find_micromamba() {
    local found=${RMQHA_MICROMAMBA:-$(type -P micromamba)}
    [ -z "$found" ] || realpath --no-symlinks -- "$found"
}

package_installed() {
    # A name without an architecture means this machine's, also where the package of another is installed too.
    local package_arch=${1#*:}
    [[ $1 == *:* ]] || package_arch=$(dpkg --print-architecture)
    dpkg-query -W -f '${db:Status-Status} ${Architecture}\n' "$1" 2>/dev/null | grep -xE "installed (all|$package_arch)" >/dev/null
}

missing_packages() {
    local package
    for package in "$@"; do
        package_installed "$package" || printf '%s\n' "$package"
    done
}

# Installs what is missing of the named packages; does nothing, and needs no root, when nothing is.
#
# rabbitmq-server starts a broker as a system service the moment it is installed, and at every boot from then on; haproxy,
# prometheus, its alertmanager and sshd do likewise. We want their files only: while we install them, policy-rc.d (the switch
# every Debian package asks before starting a service) says no, and afterwards the service is disabled. What was installed
# before us is none of our business: its package is not missing, so it is neither stopped nor touched.
install_packages() {
    local -a missing
    mapfile -t missing < <(missing_packages "$@")
    [ ${#missing[@]} -eq 0 ] && return 0
    say "installing ${#missing[@]} packages: ${missing[*]}"
    local log
    log=$(mktemp)
    as_root apt-get update -qq >"$log" 2>&1 || say "warning: apt-get update failed; using the package lists at hand"
    as_root env DEBIAN_FRONTEND=noninteractive bash -s -- "${missing[@]}" >"$log" 2>&1 <<'ROOT' || { tail -n 20 "$log" >&2; die "cannot install ${missing[*]}"; }
set -eu
policy=/usr/sbin/policy-rc.d
kept=$policy.before-rmqha
exec 9<"${policy%/*}" # the folder is the lock: one of us at a time, until its apt-get has ended
flock -w 300 9
quiet_services=()
for package in "$@"; do
    case $package in
        rabbitmq-server)
            quiet_services+=("$package.service")
            [ -e /usr/bin/epmd ] || quiet_services+=(epmd.socket epmd.service) # it comes with Erlang
            ;;
        haproxy | prometheus | prometheus-alertmanager) quiet_services+=("$package.service") ;;
        openssh-server) quiet_services+=(ssh.service) ;;
    esac
done
restore() {
    [ ${#quiet_services[@]} -gt 0 ] || return 0
    rm -f "$policy"
    if [ -e "$kept" ] || [ -L "$kept" ]; then mv -f "$kept" "$policy"; fi
    for service in "${quiet_services[@]}"; do systemctl disable "$service" >/dev/null 2>&1 || true; done
}
trap restore EXIT
if [ ${#quiet_services[@]} -gt 0 ]; then
    # One of ours was left by a run that was killed, and is not to be kept. It says no only while one of us installs, and
    # else leaves the word to the one it replaced.
    if ! grep -qs '^# rmqha:' "$policy" && { [ -e "$policy" ] || [ -L "$policy" ]; }; then
        mv -f "$policy" "$kept"
    fi
    cat >"$policy" <<POLICY
#!/bin/sh
# rmqha: no service starts while scripts/lib.sh installs packages
flock -n "${policy%/*}" true || exit 101
[ ! -x "$kept" ] || exec "$kept" "\$@"
POLICY
    chmod 0755 "$policy"
fi
apt-get install -y -qq --no-install-recommends -o DPkg::Lock::Timeout=300 "$@" </dev/null
ROOT
    rm -f "$log"
}

# The Debian mirror that apt itself is configured to use for the running release. apt is asked, so that both of its file
# formats, its drop-in folders and its substitutions are read by the one program that knows them all.
mirror() {
    local codename
    codename=$(. /etc/os-release && printf '%s' "$VERSION_CODENAME")
    # shellcheck disable=SC2016 # apt's own placeholders
    apt-get indextargets --format '$(REPO_URI) $(RELEASE)' 'Created-By: Packages' |
        awk -v release="$codename" '$2 == release || $2 == "stable" { sub("/$", "", $1); print $1; exit }'
}

proxy() {
    local Proxy=
    eval "$(apt-config shell Proxy Acquire::http::Proxy)"
    [ "$Proxy" != DIRECT ] && printf '%s' "$Proxy"
    return 0
}

# Puts the named tools of scripts/toolchain on the PATH, unless a version that is new enough is there.
use_tools() {
    local tool found needed
    for tool in "$@"; do
        if [ "$tool" = cmake ]; then
            needed=$RMQHA_CMAKE found=$(cmake --version 2>/dev/null | sed -n '1s/.* //p') || true
        else
            needed=$RMQHA_GCC found=$("$tool" -dumpfullversion 2>/dev/null) || true
        fi
        if ! printf '%s\n' "$needed" "$found" | sort -C -V; then
            "$RMQHA_ROOT/scripts/toolchain" "$tool" </dev/null || exit
            export PATH=$RMQHA_TOOLCHAIN/bin:$PATH
        fi
    done
}

# Prints the option that gives clang the standard library of g++, in place of the system's older one.
libstdcxx_for_clang() { printf -- '--gcc-install-dir=%s\n' "$(dirname "$(g++ -print-libgcc-file-name)")"; }

# Shows how far ninja is, as one line of a terminal, else as a line for each fifth; errors and warnings come as they are.
show_progress() {
    local line percent shown=0
    while IFS= read -r line; do
        if [[ $line =~ ^\[([0-9]+)/([0-9]+)\] ]]; then
            percent=$((100 * BASH_REMATCH[1] / BASH_REMATCH[2]))
            if [ -t 2 ]; then
                printf '\r%s: building: %d%%' "${0##*/}" "$percent" >&2
            elif ((percent >= shown + 20)); then
                shown=$percent
                say "building: $percent%"
            fi
        elif [[ $line != ninja:* ]]; then
            printf '%s\n' "$line" >&2
        fi
    done
    [ ! -t 2 ] || printf '\n' >&2
}

# Configures and builds a preset (dev, release, asan, tsan): build_preset PRESET [cmake cache options…].
# With RMQHA_TARGETS, only those.
build_preset() {
    local preset=$1 log
    local -a targets
    read -r -a targets <<<"${RMQHA_TARGETS:-all}"
    shift
    if [ "$preset" = arm64 ]; then use_tools cmake aarch64-linux-gnu-g++; else use_tools cmake g++; fi
    say "building (preset $preset)"
    log=$(mktemp)
    # The second try is for a folder that was configured with an older compiler.
    (cd "$RMQHA_ROOT" && { cmake --preset "$preset" "$@" &>/dev/null || cmake --fresh --preset "$preset" "$@"; }) >"$log" 2>&1 </dev/null ||
        { cat "$log" >&2; die "cannot configure the build"; }
    rm -f "$log"
    (cd "$RMQHA_ROOT" && cmake --build --preset "$preset" --target "${targets[@]}") 2>&1 </dev/null | show_progress || die "the build failed"
}
