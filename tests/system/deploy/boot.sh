#!/usr/bin/env bash
# boot.sh PLACE PROGRAMS SHARE ADDRESS [SYSTEM]: process 1 of a host of machines.py. The host's root is in memory, and its /usr is an
# overlay on this machine's, or on that of the root directory SYSTEM. It runs systemd and sshd, and has no package installed.
set -euo pipefail
place=$1 programs=$2 share=$3 address=$4 system=${5:-}
[ $$ = 1 ] || { echo "run this script only in new namespaces" >&2 && exit 2; }

echo started
read -r # The network interface has arrived.
ip address add "$address/8" dev eth0
ip link set eth0 up
ip link set lo up

mount -t tmpfs -o mode=755 host "$place/host"
cd "$place/host"
mkdir -p changes/{upper,work} dev/{pts,shm} etc/{apt/apt.conf.d,ssh,systemd/system} opt proc run sys tmp units usr ".$share" \
  var/{cache/apt/archives/partial,lib/apt/lists/partial,lib/dpkg,log/apt,tmp}
chmod 1777 tmp var/tmp
touch var/lib/dpkg/status
ln -s usr/{bin,sbin,lib,lib64} .
cp -a /dev/{null,zero,full,random,urandom,tty} dev
mount --bind dev dev
mount -t devpts devpts dev/pts
ln -s pts/ptmx dev/ptmx
mount -t overlay -o "lowerdir=$system/usr,upperdir=changes/upper,workdir=changes/work" usr usr
if [ -z "$system" ]; then
  mount --bind -o ro "$programs" opt
  # The programs need the C++ runtime of their compiler, which is newer than Debian's.
  for library in libstdc++.so.6 libgcc_s.so.1; do
    mount --bind -o ro "$(g++ -print-file-name=$library)" "usr/lib/$(uname -m)-linux-gnu/$library"
  done
fi
mount --bind "$share" ".$share"
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup

cp -a "$system/etc/alternatives" etc
cp "$place"/{sshd,host-key,admin-key.pub} etc/ssh
printf '%s\n' ID=debian VERSION_ID=12 >etc/os-release
if [ -n "$system" ]; then
  cp -rL "$system"/etc/{ld.so.cache,login.defs,nsswitch.conf,odbcinst.ini,os-release,ssl} etc
  cp "$system/usr/sbin/sshd" etc/ssh
fi
printf '%s\n' root::0:0::/:/bin/sh sshd:x:100:100::/:/bin/false >etc/passwd
echo root:x:0: >etc/group
printf '%s\n' 'HostKey /etc/ssh/host-key' 'AuthorizedKeysFile /etc/ssh/admin-key.pub' 'AuthenticationMethods publickey' >etc/ssh/sshd_config
systemd-id128 new >etc/machine-id
echo '[Unit]' | tee units/{multi-user,sysinit}.target >/dev/null
printf '%s\n' '[Unit]' Wants=ssh.service >units/default.target
printf '%s\n' '[Service]' RuntimeDirectory=sshd 'ExecStart=/etc/ssh/sshd -D' >units/ssh.service
printf '%s\n' '[Manager]' DefaultStandardOutput=null >etc/systemd/system.conf
mkdir units/mainstayd.service.d
printf '%s\n' '[Service]' StandardOutput=append:/var/log/mainstayd >units/mainstayd.service.d/log.conf

pivot_root . .
umount --lazy .
exec env -i container=other SYSTEMD_UNIT_PATH=/etc/systemd/system:/units SYSTEMD_GENERATOR_PATH=/none \
  setpriv --bounding-set=-sys_boot,-sys_module,-sys_time /lib/systemd/systemd --log-target=null
