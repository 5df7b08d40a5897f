import { isIpAddress } from '../../../base/net/ip-prefix.ts';
import { reject, rejectType, type Rule } from './rules.ts';
import { splitShellWords } from './shell-words.ts';
import { derive, getText, itemsOf, withEntries, type Value } from './value.ts';

const PORT_ADDRESS = String.raw`\[(?<ipv6>.*)\]|(?<address>.*)`;
const PUBLISHED_PORTS = String.raw`(?<from>\d+)(?:-(?<to>\d+))?`;
const TARGET_PORTS = String.raw`(?<first>\d+)(?:-(?<last>\d+))?`;
const PORT = new RegExp(
  `^(?:(?:(?:${PORT_ADDRESS}):)?(?:${PUBLISHED_PORTS})?:)?${TARGET_PORTS}(?:/(?<protocol>tcp|udp|sctp)?)?$`,
  'iu',
);

/** Expands `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]` into a list with one map per target port. */
export const expandPort: Rule = (value, { sources }, key) => {
  const text = typeof value.data === 'bigint' ? String(value.data) : getText(value);
  const groups = PORT.exec(text)?.groups ?? {};
  const { ipv6, address = ipv6, from, to = from, first, last = first, protocol = 'tcp' } = groups;
  const count = Number(last) - Number(first) + 1;
  const published = Number(to ?? 0) - Number(from ?? 0) + 1;
  const areRangesValid = count > 0 && published > 0 && Math.max(Number(last), Number(to ?? 0)) < 65_536;
  if (!areRangesValid || (address && !isIpAddress(address))) {
    return rejectType(value, key, '[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL] with ports up to 65535, such as 8080:80');
  }
  if (from !== undefined && count > 1 && count !== published) {
    return reject(value, { message: `the port ranges in '${text}' have different lengths` });
  }
  sources.countValues(count * 30, value.position);
  // Compose sorts the ports of a range as strings.
  const targets = Array.from({ length: count }, (_, index) => String(Number(first) + index)).sort();
  const ports = targets.map((target) => {
    const start = Number(from) + Number(target) - Number(first);
    return withEntries(derive(value, null), {
      mode: 'ingress',
      host_ip: address === '' ? undefined : address,
      target: BigInt(target),
      published: from && (count < published ? `${start}-${Number(to)}` : String(start)),
      protocol: protocol.toLowerCase(),
    });
  });
  return { ...value, data: ports };
};

/** Expands `[SOURCE:]TARGET[:OPTIONS]`. Compose takes a single letter before a colon for a Windows drive. */
export const expandMount: Rule = (value, _scope, key) => {
  const text = getText(value);
  if (typeof value.data !== 'string') return value;
  const parts = /^((?:\p{L}:[^:]*|(?!\p{L}:)[^:]+))(?::(\p{L}:[^:]*|(?!\p{L}:)[^:]+))?(?::([^:]+))?$/u.exec(text);
  if (parts === null) return rejectType(value, key, '[SOURCE:]TARGET[:OPTIONS], such as ./data:/data:ro');
  const [source, target] = parts[2] === undefined ? [undefined, parts[1]] : [parts[1], parts[2]];
  const options = parts[3]?.split(',') ?? [];
  const findOption = (pattern: RegExp): string | undefined => options.findLast((option) => pattern.test(option));
  const [selinux, propagation] = [findOption(/^[zZ]$/u), findOption(/^r?(?:private|shared|slave)$/u)];
  const isBind = /^(?:[./~]|\\\\|\p{L}:)/u.test(source ?? '');
  const [empty, nocopy] = [derive(value, null), options.includes('nocopy') || undefined];
  return withEntries(empty, {
    type: isBind ? 'bind' : 'volume',
    source,
    target,
    read_only: findOption(/^r[ow]$/u) === 'ro',
    bind: isBind || (selinux ?? propagation) ? withEntries(empty, { selinux, propagation }) : undefined,
    volume: !isBind || nocopy ? withEntries(empty, { nocopy }) : undefined,
  });
};

/** Splits a command that is written as a string. */
export const expandCommand: Rule = (value, { sources }, key) => {
  if (typeof value.data !== 'string') return value;
  const { words, operator } = splitShellWords(value.data) ?? {};
  const hint = "the command runs without a shell; to use one, write sh -c '...'";
  if (words === undefined) {
    return reject(value, {
      message: `${key} has an unclosed quote, an unquoted parenthesis or a final backslash`,
      hint,
    });
  }
  if (operator !== undefined) {
    sources.warn({
      position: value.position,
      message: `Compose ignores the rest of ${key} from '${operator}' on`,
      hint,
    });
  }
  if (/[\u00A0\u2007\u202F]/u.test(value.data)) {
    sources.warn({
      position: value.position,
      message: `${key} contains a no-break space, which does not separate words`,
      hint: 'replace it with an ordinary space, unless it is part of an argument',
    });
  }
  return { ...value, data: words.map((word) => derive(value, word)) };
};

/** Expands a map of host names, or a list of `NAME=ADDRESS` or `NAME:ADDRESS`, into a list of `NAME=ADDRESS`. */
export const expandHosts: Rule = (value, _scope, key) => {
  const expand = (item: Value, prefix: string): readonly Value[] => {
    const text = typeof item.data === 'string' ? prefix + item.data : '';
    const [, name, addresses] = /^([^:=]+)=(.*)$/su.exec(text) ?? /^([^:=]+):([^=]*)$/u.exec(text) ?? [];
    if (name === undefined || addresses === undefined) return [rejectType(item, `an item of ${key}`, 'NAME=ADDRESS')];
    return addresses.split(',').map((address, index) => ({
      ...derive(item, `${name}=${address.replace(/^\[(.+)\]$/u, '$1')}`),
      id: `${index} ${text}`,
    }));
  };
  const { data } = value;
  if (typeof data !== 'object' || data === null) return rejectType(value, key, 'a list or a map');
  if (Array.isArray(data)) return { ...value, data: data.flatMap((item) => expand(item, '')) };
  const hosts = [...data].flatMap(([name, entry]) =>
    (Array.isArray(entry.data) ? itemsOf(entry) : [entry]).flatMap((item) =>
      item.tag === '!reset' ? [] : expand(item, `${name}=`),
    ),
  );
  return { ...value, data: hosts };
};
