// Parses the YAML of one Compose file, and finds the lines of its keys.

import { LineCounter } from 'yaml';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { findPastedCharacter, findPastingError, type Hint } from './pasted-text.ts';
import { errorIn, type Path, type Place } from './rules.ts';
import { isMapping } from './scalars.ts';
import { type Entry, entriesOf, type Listener, ValueBuilder } from './yaml-values.ts';

interface Match {
  /** How many steps of the path exist. */
  depth: number;
  place(): Place;
  /** What to append to an error about the value: its likely cause, or nothing. */
  hint(): string;
}

/** One document of a Compose file. Each overrides those before it, as a file of its own would. */
export interface Source {
  file: string;
  value: unknown;
  /** Finds a key or an item, or else its nearest ancestor. */
  find(path: Path): Match;
}

const untypedScalars = { schema: 'failsafe', resolveKnownTags: false, merge: false, uniqueKeys: false } as const;

function lineFinder(text: string): (offset: number) => number {
  const lines = new LineCounter();
  lines.addNewLine(0);
  for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
  return (offset) => lines.linePos(offset).line;
}

/** Throws at the first syntax error. */
export function sourcesOf(file: string, text: string): Source[] {
  const documents = parseAllDocuments(text, untypedScalars);
  const lineAt = lineFinder(text);
  const placeAt = (offset: number) => ({ file, line: lineAt(offset) });
  const hintText = (hint?: Hint) => (hint ? ` (line ${lineAt(hint.offset)} has ${hint.problem})` : '');
  const listener: Listener = {
    lineAt,
    fail(message, offset) {
      throw errorIn(placeAt(offset), `yaml: ${message}${hintText(findPastingError(text, offset))}`);
    },
  };

  function sourceOf(root: Entry): Source {
    function find(path: Path): Match {
      let entry = root;
      let depth = 0;
      for (const step of path) {
        const child = entriesOf(entry.value).get(step);
        if (!child) break;
        entry = child;
        depth++;
      }
      return {
        depth,
        place: () => placeAt(entry.start),
        hint: () => (isMapping(entry.value) ? '' : hintText(findPastedCharacter(text, entry))),
      };
    }
    return { file, value: root.value, find };
  }

  const error = documents.flatMap(({ errors }) => errors)[0];
  if (error) {
    const hint = error.code === 'RESOURCE_EXHAUSTION' ? undefined : findPastingError(text, error.pos[0]);
    if (hint) throw errorIn(placeAt(hint.offset), `yaml: found ${hint.problem}`);
    throw errorIn(placeAt(error.pos[0]), `yaml: ${error.message}`);
  }

  return documents.map(({ contents, range }) => {
    const [start = 0, end = 0] = range ?? [];
    const root = new ValueBuilder(listener).build(contents);
    if (root.value === null) throw errorIn(placeAt(start), 'top-level object must be a mapping: remove this ---');
    return sourceOf({ ...root, start, end });
  });
}
