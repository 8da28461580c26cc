// Path globs: Go's filepath.Match, plus `**`. Unlike the shell's patterns, they match hidden files.
// Patterns are untrusted, so the matcher tracks every reachable position instead of backtracking.

/** In Docker's, `**` and a slash also match no directory. Helm's has `{a,b}` and `[!a]`, and allows an unclosed `[`. */
type Dialect = 'docker' | 'helm';

/** Maps the positions where a token may start to those where it may end, both in ascending order. */
type Step = (path: string[], starts: number[]) => number[];

const tokens = { docker: /\*\*\/?|\[(?:\[:\w+:\]|[^\]])+\]|\\?./gsu, helm: /\*\*|\[[^[\]]+\]|\{[^{}]*\}|\\?./gsu };

/** Docker compiles .dockerignore to regular expressions, so their class names work inside brackets. */
const namedRanges: Record<string, string> = {
  '\\d': '0-9',
  '\\s': '\t-\r ',
  '\\w': '_0-9A-Za-z',
  '[:alnum:]': '0-9A-Za-z',
  '[:alpha:]': 'A-Za-z',
  '[:digit:]': '0-9',
  '[:lower:]': 'a-z',
  '[:upper:]': 'A-Z',
};

function star(token: string): Step {
  return (path, starts) => {
    const ends: number[] = [];
    let open = false;
    for (let at = starts[0]!, next = 0; at <= path.length; at++) {
      const [isStart, afterSlash] = [starts[next] === at, path[at - 1] === '/'];
      if (isStart) next++;
      open = isStart || (open && !(token === '*' && afterSlash));
      if (open && (token !== '**/' || afterSlash || isStart)) ends.push(at);
    }
    return ends;
  };
}

function character(accepts: (found: string) => boolean): Step {
  return (path, starts) => starts.filter((at) => at < path.length && accepts(path[at]!)).map((at) => at + 1);
}

function compile(pattern: string, dialect: Dialect): Step {
  const syntaxError = () => new Error(`syntax error in pattern: ${pattern}`);
  const steps = (pattern.match(tokens[dialect]) ?? []).map((token, index, all): Step => {
    const inner = token.slice(1, -1);
    if (token[0] === '*') return star(token);
    if (token === '?') return character((found) => found !== '/');
    // For compatibility, an unclosed `[` before a wildcard is a literal, and a trailing backslash is ignored.
    if (dialect === 'docker') {
      if (token === '[' && !all.some((later, at) => at > index && /^([*?]$|\[.)/.test(later))) throw syntaxError();
      if (token === '\\') return (_, starts) => starts;
    }
    if (token[0] === '[' && inner) {
      const members = inner.replace(dialect === 'helm' ? /^[!^]/ : /^\^/, '');
      const expanded = members.replace(/\\.|\[:\w+:\]/g, (name) => namedRanges[name] ?? name);
      const ranges = Array.from(expanded.matchAll(/\\?(.)(?:-\\?(.))?/gsu), ([, from = '', to = from]) => ({
        from,
        to,
      }));
      if (!members || ranges.some(({ from, to }) => from > to)) throw syntaxError();
      return character((found) => ranges.some(({ from, to }) => from <= found && found <= to) === (members === inner));
    }
    if (token[0] === '{' && token.length > 1) {
      const choices = inner.split(',').map((choice) => compile(choice, dialect));
      return (path, starts) => [...new Set(choices.flatMap((step) => step(path, starts)))].sort((a, b) => a - b);
    }
    const literal = token.replace(/^\\(?=.)/s, '');
    return character((found) => found === literal);
  });
  return (path, starts) => steps.reduce((from, step) => (from.length > 0 ? step(path, from) : from), starts);
}

/** With `orBelow`, a pattern that matches a directory also matches its contents. Throws if the pattern is invalid. */
export function compileGlob(pattern: string, dialect: Dialect, orBelow = false): (path: string) => boolean {
  const step = compile(pattern, dialect);
  return ([...path]) => step(path, [0]).some((end) => end === path.length || (orBelow && path[end] === '/'));
}

export const matchesGlob = (pattern: string, path: string): boolean => compileGlob(pattern, 'helm')(path);
