// Path globs: Go's filepath.Match, plus `**`. Unlike the shell's patterns, they match hidden files.
// Patterns are untrusted, so the matcher tracks every reachable position instead of backtracking.

/** In Docker's, `**` and a slash also match no directory. Helm's has `{a,b}` and `[!a]`, and allows an unclosed `[`. */
type Dialect = 'docker' | 'helm';

/** Maps the positions where a token may start to those where it may end, both in ascending order. */
type Step = (path: string[], starts: number[]) => number[];

/** A token is a double star, a bracket expression, Helm's list in braces, or one character that may be escaped. */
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
    let isReachable = false;
    let nextStart = 0;
    for (let at = starts[0]!; at <= path.length; at++) {
      const isStart = starts[nextStart] === at;
      const afterSlash = path[at - 1] === '/';
      if (isStart) {
        nextStart++;
        isReachable = true;
      } else if (token === '*' && afterSlash) {
        isReachable = false;
      }
      const canEndHere = token !== '**/' || afterSlash || isStart;
      if (isReachable && canEndHere) ends.push(at);
    }
    return ends;
  };
}

function character(accepts: (found: string) => boolean): Step {
  return (path, starts) => starts.filter((at) => at < path.length && accepts(path[at]!)).map((at) => at + 1);
}

const className = /\\.|\[:\w+:\]/g;
const characterOrRange = /\\?(.)(?:-\\?(.))?/gsu;
const wildcardToken = /^([*?]$|\[.)/;

/** Compiles the text between brackets. Returns undefined if it is invalid. */
function characterClass(body: string, dialect: Dialect): Step | undefined {
  const isNegated = body.startsWith('^') || (dialect === 'helm' && body.startsWith('!'));
  const members = isNegated ? body.slice(1) : body;
  if (!members) return undefined;

  const expanded = members.replace(className, (name) => namedRanges[name] ?? name);
  const ranges: { from: string; to: string }[] = [];
  for (const [, from = '', to = from] of expanded.matchAll(characterOrRange)) {
    if (from > to) return undefined;
    ranges.push({ from, to });
  }
  return character((found) => {
    const isMember = ranges.some(({ from, to }) => from <= found && found <= to);
    return isNegated ? !isMember : isMember;
  });
}

function anyOf(choices: Step[]): Step {
  return (path, starts) => {
    const ends = new Set(choices.flatMap((step) => step(path, starts)));
    return [...ends].sort((a, b) => a - b);
  };
}

function sequence(steps: Step[]): Step {
  return (path, starts) => {
    let positions = starts;
    for (const step of steps) {
      if (positions.length === 0) break;
      positions = step(path, positions);
    }
    return positions;
  };
}

function compile(pattern: string, dialect: Dialect): Step {
  const syntaxError = () => new Error(`syntax error in pattern: ${pattern}`);
  const steps = (pattern.match(tokens[dialect]) ?? []).map((token, index, all): Step => {
    const inner = token.slice(1, -1);
    if (token[0] === '*') return star(token);
    if (token === '?') return character((found) => found !== '/');
    // For compatibility, an unclosed `[` before a wildcard is a literal, and a trailing backslash is ignored.
    if (dialect === 'docker') {
      const isLaterWildcard = (other: string, at: number) => at > index && wildcardToken.test(other);
      if (token === '[' && !all.some(isLaterWildcard)) throw syntaxError();
      if (token === '\\') return (_, starts) => starts;
    }
    if (token[0] === '[' && inner) {
      const step = characterClass(inner, dialect);
      if (!step) throw syntaxError();
      return step;
    }
    if (token[0] === '{' && token.length > 1) {
      const choices = inner.split(',').map((choice) => compile(choice, dialect));
      return anyOf(choices);
    }
    const literal = token.replace(/^\\(?=.)/s, '');
    return character((found) => found === literal);
  });
  return sequence(steps);
}

/** With `orBelow`, a pattern that matches a directory also matches its contents. Throws if the pattern is invalid. */
export function compileGlob(pattern: string, dialect: Dialect, orBelow = false): (path: string) => boolean {
  const step = compile(pattern, dialect);
  return (path) => {
    const characters = [...path];
    const ends = step(characters, [0]);
    return ends.some((end) => end === characters.length || (orBelow && characters[end] === '/'));
  };
}

export const matchesGlob = (pattern: string, path: string): boolean => compileGlob(pattern, 'helm')(path);
