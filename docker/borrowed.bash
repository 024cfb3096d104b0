# Functions for the container of an image that Assay did not build. They use nothing of the image: see lend-tools.

# Put before a program's name, it runs the borrowed one.
borrowed='/assay/borrowed/ld.so --library-path /assay/borrowed/lib /assay/borrowed/bin/'

# From here on, the names of the borrowed programs mean these and not the image's.
borrow() {
  local path
  for path in /assay/borrowed/bin/*; do
    eval "${path##*/}() { LC_ALL=C MKE2FS_CONFIG=/assay/borrowed/mke2fs.conf $borrowed${path##*/} \"\$@\"; }"
  done
}

# become USER[:GROUP] FOLDER: prepares what the engine does for the user of an image. It cannot here, because the container must
# start as root to mount a disk. Sets `as_server`, the command that drops the rights again, and `home_of_server`.
become() {
  local user=${1%%:*} group= name= gid=0 entry number first home members groups=
  [[ $1 != *:* ]] || group=${1#*:}
  local uid=${user:-0}
  home_of_server=/
  [ ! -r /etc/passwd ] || while IFS=: read -r entry _ number first _ home _ || [ -n "$entry" ]; do
    [ "$uid" = "$entry" ] || [ "$uid" = "$number" ] || continue
    name=$entry uid=$number gid=$first home_of_server=$home
    break
  done </etc/passwd
  gid=${group:-$gid}
  [ ! -r /etc/group ] || while IFS=: read -r entry _ number members || [ -n "$entry" ]; do
    [ "$group" != "$entry" ] || gid=$number
    [[ -n $group || -z $name || ,$members, != *,"$name",* ]] || groups+=,$number
  done </etc/group
  [[ $uid:$gid =~ ^[0-9]+:[0-9]+$ ]] || { echo "the image has no user $1" >&2 && exit 1; }
  # Servers open /dev/stdout.
  chown "$uid" /proc/$$/fd/1 /proc/$$/fd/2
  [ -e "$2" ] || { mkdir -p "$2" && chown "$uid:$gid" "$2"; }
  as_server="${borrowed}setpriv --reuid=$uid --regid=$gid --groups=$gid$groups --inh-caps=-all --no-new-privs"
  as_server+=' --bounding-set=-sys_admin,-sys_ptrace,-mknod'
}

# Makes the programs that start from here on load the libraries for clock jumps and slow disks.
preload() {
  local path libraries=/assay/borrowed/wall-clock.so:/assay/borrowed/slow-disk.so
  # Before version 2.34, glibc has `dlsym` in a library of its own.
  for path in {,/usr}/lib{,64,/*-gnu}/libdl.so.2; do
    [ ! -e "$path" ] || { libraries+=:libdl.so.2 && break; }
  done
  export LD_PRELOAD=$libraries${LD_PRELOAD:+:$LD_PRELOAD}
}

# examine PORT…: fails with the reason unless these libraries reach each process that listens on one of the ports. Only the
# running server can tell: its entry point may be a script that starts any program, in any environment.
examine() {
  perl -e '
    sub lines { open(my $file, "<", $_[0]) or return; <$file> }
    sub names { opendir(my $folder, $_[0]) or return; grep { /^\d+$/ } readdir $folder }
    sub bytes { seek(PROGRAM, $_[0], 0); read(PROGRAM, my $bytes, $_[1]); $bytes }
    %ports = map { $_ => 1 } @ARGV;
    for (map { lines("/proc/net/$_") } "tcp", "tcp6") {
      (undef, $address, undef, $state, @rest) = split;
      $sockets{"socket:[$rest[5]]"} = 1 if $state eq "0A" && $address =~ /:(\w+)$/ && $ports{hex $1};
    }
    @servers = grep { $pid = $_; grep { $sockets{readlink "/proc/$pid/fd/$_"} } names("/proc/$pid/fd") } names("/proc");
    @servers or die "no process that listens on its ports could be examined\n";
    for $pid (@servers) {
      $path = readlink "/proc/$pid/exe";
      open(PROGRAM, "<:raw", "/proc/$pid/exe") or next;
      # The names of the sections of an ELF file with 64 bits.
      ($table, $size, undef, $index) = unpack "x40 Q x10 S3", bytes(0, 64);
      $sections = $index && bytes(4, 1) eq "\2" ? bytes(unpack "x24 Q2", bytes($table + $size * $index, 64)) : "";
      die "$path is a Go program, which asks the kernel directly\n" if $sections =~ /\.(gopclntab|go\.buildinfo)/;
      $maps = join "", lines("/proc/$pid/maps") or next;
      next if $maps =~ m{/assay/borrowed/wall-clock\.so};
      die "$path is linked statically\n" if $maps !~ m{/ld[-.\w]*\.so};
      die "$path runs without LD_PRELOAD, or cannot load a library for the machine of the engine\n";
    }' "$@"
}

# kill_program PID MARK: kills the session that PID leads, each process with MARK in its environment, and all their descendants.
# They are stopped first, so that none starts another, or loses its parent, before it is found.
kill_program() {
  perl -e '
    sub text { open(my $file, "<", $_[0]) or return ""; local $/; <$file> }
    ($leader, $mark) = @ARGV;
    do {
      $has_more = 0;
      opendir(PROCESSES, "/proc");
      for $pid (grep { /^\d+$/ && !$found{$_} } readdir PROCESSES) {
        ($parent, $session) = text("/proc/$pid/stat") =~ /.*\) \S (\d+) \d+ (\d+)/s or next;
        next unless $pid == $leader || $session == $leader || $found{$parent} || text("/proc/$pid/environ") =~ /(^|\0)\Q$mark\E\0/;
        kill STOP => $pid;
        $found{$pid} = $has_more = 1;
      }
    } while $has_more;
    kill KILL => keys %found' "$@"
}

# list_files FOLDER: prints the path of each file below it, then a tab, 1 if it is executable or else 0, and a zero byte.
list_files() {
  local path
  shopt -s globstar dotglob nullglob
  for path in "${1%/}"/**; do
    if [[ -f $path && -x $path ]]; then
      printf '%s\t1\0' "$path"
    elif [[ -f $path || (-L $path && ! -e $path) ]]; then
      printf '%s\t0\0' "$path"
    fi
  done
}
