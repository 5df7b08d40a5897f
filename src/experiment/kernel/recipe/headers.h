/*
 * What most files of the kernel include. The first three are what make gives to every file. No header can be here
 * whose functions have the name of their file in them (linux/filter.h, net/sch_generic.h).
 */
#include <linux/compiler-version.h>
#include <linux/kconfig.h>
#include <linux/compiler_types.h>
#include <linux/kernel.h>
#include <linux/module.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include <linux/mm.h>
#include <linux/fs.h>
#include <linux/uaccess.h>
#include <linux/proc_fs.h>
#include <linux/seq_file.h>
#include <linux/inetdevice.h>
#include <linux/if_vlan.h>
#include <linux/netdevice.h>
#include <linux/skbuff.h>
#include <linux/rtnetlink.h>
#include <linux/bpf.h>
#include <linux/netfilter/x_tables.h>
#include <net/sock.h>
#include <net/ip.h>
#include <net/ipv6.h>
#include <net/udp.h>
#include <net/route.h>
#include <net/ip6_route.h>
#include <net/genetlink.h>
#include <net/inet_connection_sock.h>
#include <net/netfilter/nf_conntrack.h>
