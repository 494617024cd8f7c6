# shellcheck shell=bash disable=SC2154 # the agent shares its variables with this file
# Keeps a boot from mounting a service's file system, which another node may have mounted by then.

# systemd ignores noauto in an entry that has one of these options.
readonly SYSTEMD_STARTERS='x-systemd\.(automount|wanted-by|required-by)'

# is_entry_ours SOURCE TARGET: an entry that is mounted elsewhere, or with another file system, belongs to the machine.
is_entry_ours() {
  local origin=$1
  if [[ $2 == "$mountpoint" || $2 == "${OCF_RESKEY_mountpoint%/}" ]]; then
    ! { is_mounted "$mountpoint" && is_foreign; }
  else
    [[ $2 == /* && " ${targets[*]} " != *" $2 "* ]] && find_device || return 1
    [[ $origin == /* ]] || origin=$(findfs "$origin" 2>/dev/null)
    [[ -b $device && $origin -ef $device ]]
  fi
}

# Gives the file system's entries in /etc/fstab the option noauto.
keep_from_boot() {
  local lines index origin target flags
  ! is_clustered && mapfile -t lines 2>/dev/null </etc/fstab || return 0
  for index in "${!lines[@]}"; do
    read -r origin target _ flags _ <<<"${lines[index]}"
    [[ $origin == [^#]* && (,$flags, != *,noauto,* || $flags =~ $SYSTEMD_STARTERS) ]] || continue
    printf -v target %b "${target//\\/\\0}"
    is_entry_ours "$origin" "${target%/}" || continue
    sed -E -i --follow-symlinks "$((index + 1)) {
      s/^\s*(\S+\s+){3}\S+/&,noauto/; t cleanse; s/\s*\$/ noauto/
      :cleanse; s/${SYSTEMD_STARTERS}[^,[:space:]]*,//g }" /etc/fstab && sync /etc/fstab &&
      log "added noauto to the entry for $target in /etc/fstab, because only the cluster may mount it"
  done
  return 0
}
