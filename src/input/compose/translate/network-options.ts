import { isIpAddress } from '../../../base/net/ip-prefix.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import type { ComposeNetwork } from '../project.ts';
import type { Translation } from './translation.ts';

export interface NetworkOptions {
  mtu: number;
  interfacePrefix: string;
  /** The default host address of published ports. */
  hostAddress?: string;
}

/** These options concern only the host's devices and its traffic to the outside, which a lab does not have. */
const WITHOUT_EFFECT =
  /^(?:bridge\.(?:name|enable_ip_masquerade|default_bridge|trusted_host_interfaces)|host_ipv[46]|encrypted|parent)$/u;

/** The options that chaos supports only with their default values. */
const DEFAULT_VALUES: ReadonlyMap<string, RegExp> = new Map([
  ['bridge.enable_icc', /^(?:1|t|true)$/iu],
  ['bridge.inhibit_ipv4', /^(?:0|f|false)$/iu],
  ['bridge.gateway_mode_ipv4', /^nat$/u],
  ['bridge.gateway_mode_ipv6', /^nat$/u],
  ['macvlan_mode', /^bridge$/u],
  ['ipvlan_mode', /^l2$/u],
  ['ipvlan_flag', /^bridge$/u],
]);

/** Reads the driver of a network and its options. */
export function readNetworkOptions(network: ComposeNetwork, path: YamlPath, translation: Translation): NetworkOptions {
  const { driver = 'bridge', driver_opts: written = {}, external, name } = network;
  if (external === true) {
    const message = `the external network ${name} is an ordinary network that has only the services of this project`;
    translation.notify([...path, 'external'], 'networks.external', message);
  }
  if (driver === 'macvlan' || driver === 'ipvlan') {
    const message = `the ${driver} network ${name} is a bridge network, and machines outside the lab are unreachable`;
    translation.notify([...path, 'driver'], 'networks.driver', message);
  } else if (!['bridge', 'overlay', 'default', ''].includes(driver)) {
    const expected = 'bridge, overlay, macvlan or ipvlan';
    translation.refuse([...path, 'driver'], { message: `the network driver '${driver}' is not supported`, expected });
  }
  const options: NetworkOptions = { mtu: 1500, interfacePrefix: 'eth' };
  for (const [key, value] of Object.entries(written)) {
    const [option, at] = [key.replace(/^com\.docker\.network\./u, ''), [...path, 'driver_opts', key]];
    const defaultValue = DEFAULT_VALUES.get(option);
    let isSupported = defaultValue?.test(value) ?? true;
    if (key === 'com.docker.network.driver.mtu') {
      options.mtu = Number(value) || options.mtu;
      isSupported = /^\d+$/u.test(value) && options.mtu >= (network.enable_ipv6 ? 1280 : 68) && options.mtu <= 65_535;
    } else if (key === 'com.docker.network.container_iface_prefix') {
      options.interfacePrefix = value;
    } else if (key === 'com.docker.network.bridge.host_binding_ipv4') {
      options.hostAddress = value;
      isSupported = isIpAddress(value);
    } else if (defaultValue === undefined && !WITHOUT_EFFECT.test(option)) {
      translation.notify(at, 'networks.driver_opts', `the unknown network option ${key} is ignored`);
    }
    if (!isSupported) translation.refuse(at, { message: `the network option ${key}=${value} is not supported` });
  }
  return options;
}
