// Small YAML files that grow beyond the parser's limits when their aliases are expanded.

const long = 'x'.repeat(9000);
const aliases = (name: string, count: number) => `[${Array(count).fill(`*${name}`).join(', ')}]`;
const threeLevels = `x-b: &b ${aliases('a', 50)}\nx-c: &c ${aliases('b', 50)}\nx-d: ${aliases('c', 50)}\n`;

export const configMapHeader = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;

/** Each is a mapping whose keys start with "x-", so it can be appended to another. */
export const aliasBombs = {
  'a long string': `x-a: &a ${long}\n${threeLevels}`,
  'a long key': `x-a: &a {? ${long}: 1}\n${threeLevels}`,
  'aliases as keys': `x-k: &k ${long}\nx-a: &a {*k : 1}\n${threeLevels}`,
  'merge keys': `x-a: &a {a: ${long}}\nx-b: &b {<<: ${aliases('a', 50)}}\nx-c: {<<: ${aliases('b', 50)}}\n`,
  'deep indentation': `x-a: &a ${'['.repeat(100)}"${'\\n'.repeat(3000)}"${']'.repeat(100)}\nx-b: ${aliases('a', 50)}\n`,
};

/** Documents that each stay within the limit. */
export const manyDocuments = Array.from({ length: 20 }, (_, index) => {
  return `${configMapHeader(`c${index}`)}x-a: &a ${long}\nx-b: &b ${aliases('a', 30)}\nx-c: ${aliases('b', 30)}\n`;
}).join('---\n');

export const characterLimitMessage = 'excessive aliasing: aliases may add at most 10000000 characters to a file';
