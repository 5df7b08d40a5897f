import type { Badge, Block, Blocks, DocumentFormat, Figure, Inline, Link, Restricted, Section } from './document.ts';

/** Returns the blocks that have content in a format. Tables keep only the columns that have content. */
export function selectBlocks(blocks: Blocks | undefined, format: DocumentFormat): readonly Block[] {
  const isShown = ({ only }: Restricted): boolean => only?.includes(format) ?? true;
  const hasContent = (text: Inline | undefined): boolean =>
    listParts(text).some((part) =>
      typeof part === 'string' ? part.trim() !== '' : part.type !== 'figure' || format === 'html',
    );
  return (blocks ?? []).flatMap((block): Block | [] => {
    if (block === false || block === undefined || !isShown(block)) return [];
    switch (block.type) {
      case 'paragraph':
        return hasContent(block.text) ? block : [];
      case 'figure':
        return hasContent(block) ? block : [];
      case 'list':
        return block.items.length > 0 ? block : [];
      case 'fields':
        return block.fields.length > 0 ? block : [];
      case 'code':
        return block.lines.length > 0 ? block : [];
      case 'section':
        // The title of a card or of a marked section is a result, even without details.
        return block.layout === 'card' || block.marker !== undefined || selectBlocks(block.blocks, format).length > 0
          ? block
          : [];
      case 'table': {
        const used = [...block.columns.entries()].filter(
          ([i, column]) => isShown(column) && block.rows.some((row) => hasContent(row[i])),
        );
        const rows = block.rows.map((row) => used.map(([i]) => row[i] ?? ''));
        return used.length > 0 ? { ...block, columns: used.map(([, column]) => column), rows } : [];
      }
      default:
        return block satisfies never;
    }
  });
}

export function listParts(text: Inline | undefined): readonly (string | Link | Badge | Figure)[] {
  if (text === undefined) return [];
  return typeof text === 'string' || 'type' in text ? [text] : text.flatMap(listParts);
}

/** Returns the title of a section. A folded list also says how many items it hides. */
export function formatTitle({ title, marker, layout, blocks: [first, ...others] }: Section): string {
  const hidesList = layout === 'folded' && first !== false && first?.type === 'list' && others.length === 0;
  return `${typeof marker === 'number' ? `${marker}. ` : ''}${title}${hidesList ? ` (${first.items.length})` : ''}`;
}

/** Converts a path to a relative URL. No file name can make it a URL with a scheme or a host. */
export function encodePath(path: string): string {
  return path.toWellFormed().replace(/^\/+/u, '/').split('/').map(encodeURIComponent).join('/');
}
