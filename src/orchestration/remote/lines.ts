/** Yields complete lines. Some versions of readline also split at U+2028, which JSON does not escape. */
export async function* splitStreamLines(chunks: AsyncIterable<Buffer>): AsyncGenerator<string, void> {
  let partial: Buffer[] = [];
  for await (const chunk of chunks) {
    let from = 0;
    for (let end = chunk.indexOf('\n'); end >= 0; end = chunk.indexOf('\n', from)) {
      yield Buffer.concat([...partial, chunk.subarray(from, end)]).toString();
      partial = [];
      from = end + 1;
    }
    partial.push(chunk.subarray(from));
  }
}
