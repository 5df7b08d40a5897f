import { z } from 'zod';
import { canonicalAddress } from '../../net/ip-address.ts';
import type { TextFormat } from '../../scenario/expression/scope.ts';
import { suggestName } from '../../scenario/suggest-name.ts';

/** Returns the format of the `answer` signal: 'none', or an address of the record type in canonical form. */
export function createAnswerFormat(
  type: 'A' | 'AAAA',
  sites: Readonly<Record<string, string>>,
): TextFormat {
  const schema = type === 'A' ? z.ipv4() : z.ipv6();
  const about = `an ${type === 'A' ? 'IPv4' : 'IPv6'} address, or 'none'`;
  return {
    about,
    problemOf(text) {
      const canonical = schema.safeParse(text).success ? canonicalAddress(text) : undefined;
      if (text === 'none' || text === canonical) return undefined;
      const addresses = Object.entries(sites).map(
        ([site, address]) => [site, canonicalAddress(address)] as const,
      );
      const meanings = new Map([
        ['none', 'none'],
        ...addresses,
        ...addresses.map(([, address]) => [address, address] as const),
      ]);
      return {
        message:
          canonical === undefined
            ? `'${text}' is not a possible answer to a query for an ${type} record`
            : `write the address '${text}' in its canonical form, as the signal does`,
        expected: about,
        near:
          canonical ?? meanings.get(text) ?? meanings.get(suggestName(text, meanings.keys()) ?? ''),
      };
    },
  };
}
