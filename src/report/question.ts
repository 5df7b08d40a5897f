/** The sentences of `about` that ask something, without what leads up to them; all of it where none does. */
export function extractQuestion(about: string): string {
  const text = about.replaceAll(/\s+/gu, ' ').trim();
  const questions = text.split(/(?<=[.?!:])\s+(?=\p{Lu})/u).filter((each) => each.endsWith('?'));
  return questions.length === 0 ? text : questions.join(' ');
}
