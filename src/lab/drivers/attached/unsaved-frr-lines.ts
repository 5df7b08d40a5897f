import { isValidPrefix, toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import { countMentions } from './startup-text.ts';

/** The lines that FRR prints without being configured, and those that only open or close a section. */
const IMPLIED_LINE =
  /^(?:$|!|end$|exit|Building |Current |frr |hostname |domainname |log |line vty|(?:no )?service integrated|(?:no )?ip(?:v6)? forwarding|interface |vrf |address-family )/u;
/** FRR keeps the BGP defaults of the release in a file's `frr version` line, and prints those that have changed. */
const OLD_DEFAULT =
  /^no bgp (?:ebgp-requires-policy|network import-check|suppress-duplicates|hard-administrative-reset|graceful-restart notification|enforce-first-as)$/u;

/** FRR prints some commands in another form than it reads them. Both texts get these replacements. */
const REWRITES: readonly (readonly [RegExp, (match: string, ...groups: string[]) => string])[] = [
  [/ seq \d+/gu, () => ''],
  [/\b(?:ip|bgp|ospf6?) +router-id /gu, () => 'router-id '],
  [/\binterface +\S+ +area /gu, () => 'ipv6 ospf6 area '],
  [/\barea +0\.0\.0\.(?=\d)/gu, () => 'area '],
  [/\b(neighbor +\S+) +interface +(?=peer-group|remote-as)/gu, (_, neighbor) => `${neighbor} interface\n${neighbor} `],
  [
    /\b(route|network|aggregate-address) +([\d.]+) +(?:mask +)?((?:255|0)\.[\d.]+)/gu,
    (_, command, address, mask) => `${command} ${address}/${countMaskBits(mask)}`,
  ],
  [
    /\b(route|network|aggregate-address|permit|deny) +([\da-f:.]+\/\d+)/giu,
    (match, command, prefix) => (isValidPrefix(prefix) ? `${command} ${toNetworkPrefix(prefix)}` : match),
  ],
  [/\b[\da-f]{1,4}:[\da-f:]+/giu, (address) => URL.parse(`http://[${address}]`)?.hostname.slice(1, -1) ?? address],
];

/** Returns the lines that the running configuration has more often than the startup text. */
export function findUnsavedFrrLines(running: string, startup: string): readonly string[] {
  // ospfd moves this setting to the interface. ripd keeps it.
  const saved = normalize(startup).replaceAll(/\b(no +)?passive-interface +(?!default)\S+/gu, '$&\n$1ip ospf passive');
  const readVersion = (text: string): string | undefined => /^frr version (\S+)/mu.exec(text)?.[1];
  const hasOldDefaults = ![undefined, readVersion(running)].includes(readVersion(startup));
  const lines = running
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => !IMPLIED_LINE.test(line) && !(hasOldDefaults && OLD_DEFAULT.test(line)));
  return [...Map.groupBy(lines, normalize)].flatMap(([normalized, group]) =>
    normalized.split('\n').some((part) => countMentions(saved, part) < group.length) ? group.slice(0, 1) : [],
  );
}

function normalize(text: string): string {
  return REWRITES.reduce((result, [pattern, replace]) => result.replaceAll(pattern, replace), text);
}

function countMaskBits(mask: string): number {
  return mask.split('.').reduce((bits, byte) => bits + Number(byte).toString(2).replaceAll('0', '').length, 0);
}
