"""Stories on QEMU guests: NFS, LVM, DRBD, iSCSI, libvirt, reboots and the watchdog."""
