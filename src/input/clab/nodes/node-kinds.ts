import { getRepository } from '../../../model/service/image-reference.ts';
import type { VendorRuntime } from '../../../model/topology/topology.ts';

/** How each node kind is implemented, or why it is rejected. The other containerlab kinds are in `vendorKinds`. */
export const nodeKinds: Readonly<Record<string, 'image' | 'bridge' | { readonly unsupportedReason: string }>> = {
  linux: 'image',
  frr: 'image',
  frrouting: 'image',
  bridge: 'bridge',
  'ovs-bridge': 'bridge',
  host: {
    unsupportedReason: "a lab never changes the host's network; use a node of kind linux instead",
  },
  'ext-container': {
    unsupportedReason: 'a lab cannot include an existing container; define it as a node instead',
  },
  'k8s-kind': {
    unsupportedReason: 'a Kubernetes cluster needs Docker; remove it, or use a node of kind linux instead',
  },
};

/** The node kinds for which containerlab creates no container. */
export const KINDS_WITHOUT_CONTAINER: readonly string[] = ['bridge', 'ovs-bridge', 'host', 'ext-container'];

/** The kinds whose network operating system runs as processes in the container. */
const CONTAINER_KINDS = splitWords(`
  nokia_srlinux srl nokia_srsim arista_ceos ceos juniper_crpd crpd juniper_csrx cisco_xrd xrd cumulus_cvx cvx
  sonic-vs keysight_ixia-c-one spirent_stc 6wind_vsr fdio_vpp vyosnetworks_vyos rare border0 arrcus_arcos
  veesix_osvbng`);

/**
 * The kinds whose container runs a virtual machine. Cisco IOL is a process, but like a VM it gets its frames from a
 * relay and does not see the container's interfaces.
 */
const VM_KINDS = splitWords(`
  nokia_sros vr-sros arista_veos vr-veos juniper_vmx vr-vmx juniper_vqfx vr-vqfx juniper_vsrx vr-vsrx
  juniper_vjunosrouter juniper_vjunosswitch juniper_vjunosevolved juniper_cjunosevolved cisco_xrv vr-xrv cisco_xrv9k
  vr-xrv9k cisco_csr1000v vr-csr cisco_n9kv vr-n9kv cisco_c8000 cisco_c8000v cisco_cat9kv cisco_iol cisco_ftdv
  cisco_asav cisco_vios cisco_viosl2 cisco_sdwan aruba_aoscx vr-aoscx sonic-vm dell_sonic dell_ftosv vr-ftosv
  mikrotik_ros vr-ros huawei_vrp ipinfusion_ocnos openbsd freebsd openwrt checkpoint_cloudguard fortinet_fortigate
  vr-fortigate paloalto_panos vr-pan generic_vm f5_bigip-ve c8000 ciena_saos cisco_xrd_vrouter cjunosevolved
  nvidia_cumulusvx plvision_sonic vr-arista_veos vr-aruba_aoscx vr-ciena_saos vr-cisco_csr1000v vr-cisco_n9kv
  vr-cisco_xrv vr-cisco_xrv9k vr-dell_ftosv vr-juniper_vmx vr-juniper_vqfx vr-juniper_vsrx vr-mikrotik_ros
  vr-nokia_sros vr-paloalto_panos fortinet_fortiproxy`);

/** The containerlab kinds for vendor network operating systems. They need the vendor's image and Docker. */
export const vendorKinds: readonly string[] = [...CONTAINER_KINDS, ...VM_KINDS];

/** vrnetlab names its images `vrnetlab/VENDOR_SYSTEM` or `vrnetlab/vr-SYSTEM`. A private copy may lack the prefix. */
const VM_IMAGE = /(?:^|\/)(?:vrnetlab\/|vr-[^/]+$)/iu;
const CONTAINER_IMAGE =
  /(?:^|\/)(?:ceos(?:64)?(?:-?lab|image)?|srlinux|srsim|crpd|csrx|xrd(?:-control-plane)?|(?:docker-)?sonic-vs|vyos(?:-container)?|networkop\/cx)$/iu;

/** Returns how a node runs a vendor's system, or undefined if it has none. Kind `linux` is decided by its image. */
export function findVendorRuntime(kind: string, image: string): VendorRuntime | undefined {
  if (VM_KINDS.includes(kind)) return 'vm';
  if (CONTAINER_KINDS.includes(kind)) return 'container';
  if (kind !== 'linux') return undefined;
  const repository = getRepository(image);
  if (VM_IMAGE.test(repository)) return 'vm';
  return CONTAINER_IMAGE.test(repository) ? 'container' : undefined;
}

function splitWords(text: string): readonly string[] {
  return text.trim().split(/\s+/u);
}
