import { isIpAddress } from '../../../base/net/ip-prefix.ts';
import { canonicalAddress } from '../../../base/net/ip-address.ts';
import { RESOLVER_ADDRESS, type ContainerNetworking } from '../../../model/topology/container/container-networks.ts';
import type { DnsSettings } from '../../../model/topology/topology.ts';
import type { ServiceReplica, Translation } from './translation.ts';

interface TranslatedNames extends Pick<ContainerNetworking, 'extraHosts' | 'resolver'> {
  readonly dns: DnsSettings;
}

/**
 * Translates the keys that decide how a service looks up names.
 * @param hostAddress the address that `host-gateway` stands for
 */
export function translateNames(
  { service, path }: Pick<ServiceReplica, 'service' | 'path'>,
  hostAddress: string,
  translation: Translation,
): TranslatedNames {
  const readAddress = (text: string, key: string, index: number): string => {
    if (isIpAddress(text)) return canonicalAddress(text);
    translation.refuse([...path, key, index], { message: `'${text}' is not an IP address` });
    return text;
  };
  const extraHosts = (service.extra_hosts ?? []).map((entry, index) => {
    const [, name = '', address = entry] = /^([^=:\s]+)[=:]\[?(.*?)\]?$/u.exec(entry) ?? [];
    return [address === 'host-gateway' ? hostAddress : readAddress(address, 'extra_hosts', index), name] as const;
  });
  const servers = (service.dns ?? []).map((server, index) => readAddress(server, 'dns', index));
  const search = (service.dns_search ?? []).filter((domain) => domain !== '.');
  const { dns_opt: options = [], links = [] } = service;
  // Only user-defined networks have Docker's name server.
  if (service.network_mode !== undefined) {
    const message = `'links' is not supported with 'network_mode: ${service.network_mode}'`;
    if (links.length > 0) translation.refuse([...path, 'links'], { message, hint: "remove 'network_mode'" }, 'key');
    return { extraHosts, dns: { servers, search, options } };
  }
  const hasNdots = options.some((option) => option.startsWith('ndots:'));
  const aliases = links
    .map((link) => link.split(':'))
    .flatMap(([name = '', alias]) => (alias ? [[alias, name] as const] : []));
  return {
    extraHosts,
    dns: { servers: [RESOLVER_ADDRESS], search, options: hasNdots ? options : [...options, 'ndots:0'] },
    resolver: {
      aliases,
      upstreams: servers.filter((server) => server !== RESOLVER_ADDRESS),
      keepsShortNames: hasNdots,
    },
  };
}
