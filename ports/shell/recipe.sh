about='A /bin for any node: dash, BusyBox and GNU make'
package=
companions='dash busybox make'
