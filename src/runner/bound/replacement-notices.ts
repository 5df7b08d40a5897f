import type { IgnoredSetting, Topology } from '../../lab/topology.ts';
import { findIgnoredByBuiltIn, type BoundTexts } from '../../service/replacement.ts';
import { readBoundContents } from './bound-files.ts';

/** Reports the variables and bound files that built-in images ignore. */
export function replacementNotices({ nodes }: Topology): readonly IgnoredSetting[] {
  return nodes.flatMap((node) => {
    let texts: BoundTexts | undefined;
    const bound = (): BoundTexts =>
      (texts ??= new Map(
        Array.from(readBoundContents(node), ({ target, bytes }) => [
          target,
          bytes.toString('latin1'),
        ]),
      ));
    return findIgnoredByBuiltIn(node, bound).map((ignored) => {
      return { node: node.name, ...ignored, position: node.position };
    });
  });
}
