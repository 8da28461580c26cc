// The Corefile: server blocks with zones, and plugins with arguments and blocks of their own. Upstream: coredns/caddy's
// caddyfile, coredns.io/manual.
//
//   .:53 {
//     kubernetes cluster.local {
//       ttl 30
//     }
//   }

export interface Directive {
  name: string;
  args: string[];
  /** Lines of its block, split into words. */
  block: string[][];
}

export interface ServerBlock {
  /** Lower case, without the last dot; "" is the root. */
  zones: string[];
  plugins: Directive[];
}

export class CorefileError extends Error {}

/** Throws CorefileError with the invalid line. */
export function parseCorefile(text: string): ServerBlock[] {
  const lines = text.split('\n').map((line, i) => ({ words: wordsOf(line), number: i + 1 }));
  const blocks: ServerBlock[] = [];
  let server: ServerBlock | undefined;
  let plugin: Directive | undefined;
  for (const { words, number } of lines) {
    const opens = words.at(-1) === '{';
    const rest = opens ? words.slice(0, -1) : words;
    if (words.length === 0) continue;
    if (words.length === 1 && words[0] === '}') {
      if (plugin) plugin = undefined;
      else if (server) server = undefined;
      else throw new CorefileError(`Corefile:${number} - Unexpected '}' because no matching opening brace`);
    } else if (plugin) {
      if (opens) throw new CorefileError(`Corefile:${number} - nested blocks in a plugin are not supported`);
      plugin.block.push(words);
    } else if (server) {
      const directive = { name: rest[0] ?? '', args: rest.slice(1), block: [] };
      server.plugins.push(directive);
      if (opens) plugin = directive;
    } else {
      if (!opens) throw new CorefileError(`Corefile:${number} - expected '{' after the zones`);
      server = { zones: rest.map(zoneOf), plugins: [] };
      blocks.push(server);
    }
  }
  if (server) throw new CorefileError(`Corefile:${lines.length} - Unexpected end of file, expecting '}'`);
  return blocks;
}

const quotedOrBareWord = /"(?<quoted>(?:[^"\\]|\\.)*)"|(?<bare>[^\s"]+)/g;

function wordsOf(line: string): string[] {
  const words: string[] = [];
  for (const match of line.matchAll(quotedOrBareWord)) {
    const { quoted, bare } = match.groups ?? {};
    if (bare?.startsWith('#')) break;
    words.push(quoted ?? bare ?? '');
  }
  return words;
}

/** "dns://example.org:53" and "example.org." are the zone "example.org". */
export const zoneOf = (text: string): string =>
  text
    .replace(/^\w+:\/\//, '')
    .replace(/:\d+$/, '')
    .replace(/\.$/, '')
    .toLowerCase();
