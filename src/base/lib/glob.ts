// Path globs: Go's filepath.Match and its extensions. Unlike the shell's patterns, they match hidden files.
// Patterns are untrusted, so the matcher tracks every reachable position instead of backtracking.

/**
 * `go` is filepath.Match. `docker` adds `**`, which with a slash also matches no directory. `helm` adds `**`, `{a,b}` and
 * `[!a]`, and like fnmatch(3) takes an unclosed `[` literally.
 */
type Dialect = 'go' | 'docker' | 'helm';

/** Maps the positions where a token may start to those where it may end, both in ascending order. */
type Step = (path: string[], starts: number[]) => number[];

/** A token is a double star, a bracket expression, Helm's list in braces, or one character that may be escaped. */
const tokens = {
  go: /\[(?:\\.|[^\]\\])+\]|\\?./gsu,
  docker: /\*\*\/?|\[(?:\[:\w+:\]|[^\]])+\]|\\?./gsu,
  helm: /\*\*|\[[^[\]]+\]|\{[^{}]*\}|\\?./gsu,
};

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
const danglingHyphen = /^-|[^\\]-$/;

/** Compiles the text between brackets. Returns undefined if it is invalid. */
function characterClass(body: string, dialect: Dialect): Step | undefined {
  const isNegated = body.startsWith('^') || (dialect === 'helm' && body.startsWith('!'));
  const members = isNegated ? body.slice(1) : body;
  if (!members || (dialect !== 'helm' && danglingHyphen.test(members))) return undefined;

  const expanded = dialect === 'go' ? members : members.replace(className, (name) => namedRanges[name] ?? name);
  const ranges: { from: string; to: string }[] = [];
  for (const [, from = '', to = from] of expanded.matchAll(characterOrRange)) {
    if (from > to && dialect !== 'go') return undefined;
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
  const syntaxError = (hint: string) => new Error(`syntax error in pattern: ${pattern}: ${hint}`);
  const steps = (pattern.match(tokens[dialect]) ?? []).map((token): Step => {
    const inner = token.slice(1, -1);
    if (token[0] === '*') return star(token);
    if (token === '?') return character((found) => found !== '/');
    if (dialect !== 'helm') {
      if (token === '[') throw syntaxError('close the "[", or write \\[ for the character itself');
      if (token === '\\') throw syntaxError('remove the last backslash, and separate folders with "/"');
    }
    if (token[0] === '[' && inner) {
      const step = characterClass(inner, dialect);
      if (!step) throw syntaxError('write a range as in [a-z], and \\- for a hyphen');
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

export const matchesGlob = (pattern: string, path: string, dialect: Dialect = 'helm'): boolean =>
  compileGlob(pattern, dialect)(path);
