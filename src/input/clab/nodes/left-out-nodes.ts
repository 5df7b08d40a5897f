import { joinFirst } from '../../../base/collections/lists.ts';
import { matchesWildcards } from '../../../base/text/wildcards.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { LabOptionError } from '../lab-option-error.ts';
import type { ParsedLinks } from '../network/links.ts';
import type { ParsedNode } from './read-node.ts';

/**
 * Returns the nodes that the entries of `without` name. An entry is a comma-separated list, and `*` stands for any text.
 * @throws LabOptionError if a name matches no node, or no node remains
 */
export function findLeftOutNodes(entries: readonly string[], names: readonly string[]): ReadonlySet<string> {
  const leftOut = new Set<string>();
  for (const [index, entry] of entries.entries()) {
    for (const pattern of entry
      .replace(/,\s*$/u, '')
      .split(',')
      .map((text) => text.trim())) {
      const matches = names.filter((name) => matchesWildcards(name, pattern));
      for (const name of matches) leftOut.add(name);
      if (matches.length > 0) continue;
      const near = suggestName(pattern, names);
      const hint = near === undefined ? `its nodes are ${joinFirst(names, 20)}` : `did you mean ${near}?`;
      throw new LabOptionError('without', index, `cannot leave out '${pattern}': the lab has no such node`, hint);
    }
    if (leftOut.size === names.length)
      throw new LabOptionError('without', index, 'cannot leave out every node', undefined);
  }
  return leftOut;
}

/** Removes the links of the nodes. Their neighbors keep the interface, so that their configuration stays valid. */
export function removeLinksOf(leftOut: ReadonlySet<string>, parsed: ParsedLinks): ParsedLinks {
  const isKept = ({ node = '' }: { readonly node?: string }): boolean => !leftOut.has(node);
  const cutEnds = parsed.links
    .filter(({ a, b }) => !isKept(a) || !isKept(b))
    .flatMap(({ a, b, mtu }) => [a, b].map((endpoint) => ({ endpoint, mtu })));
  return {
    ...parsed,
    links: parsed.links.filter(({ a, b }) => isKept(a) && isKept(b)),
    looseEnds: [...parsed.looseEnds, ...cutEnds].filter(({ endpoint }) => isKept(endpoint)),
    externalLans: parsed.externalLans
      .map((lan) => ({ ...lan, ends: lan.ends.filter(({ endpoint }) => isKept(endpoint)) }))
      .filter(({ ends }) => ends.length > 0),
    ignoredSettings: parsed.ignoredSettings.filter(isKept),
  };
}

export function removeWaitsFor(leftOut: ReadonlySet<string>, parsed: ParsedNode): ParsedNode {
  const { settings } = parsed.node;
  if (settings?.waitFor === undefined) return parsed;
  const waitFor = settings.waitFor.filter(({ node }) => !leftOut.has(node));
  return { ...parsed, node: { ...parsed.node, settings: { ...settings, waitFor } } };
}
