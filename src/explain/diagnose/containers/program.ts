// What is known about the program in a container: its notable source lines, and where they read variables.

import { notableLines, type SourceLine } from '../../../kubernetes/cri/inspection.ts';
import { type RecordObservation, record } from '../../observation.ts';
import { argvOf } from './command-line.ts';
import { mountOver } from './mounts.ts';
import type { ContainerView } from './view.ts';

const interpreter = /^(?:python[\d.]*|node)$/;

/** The program's notable source lines, from the image, its mounts and a script on the command line. */
export async function sourceLines(view: ContainerView): Promise<SourceLine[]> {
  const argv = argvOf(view.spec);
  const mounts = await view.mounts();
  const mounted = (await view.mountedSource?.()) ?? [];
  const image = await view.imageFiles();
  const inImage = (image?.lines ?? []).filter(({ path }) => !mountOver(mounts, path));
  const inline = interpreter.test(argv[0] ?? '') ? notableLines('its command', argv.at(-1) ?? '') : [];
  return [...inImage, ...mounted, ...inline];
}

export const sourceObservation = ({ key }: ContainerView, { path, number, text }: SourceLine): RecordObservation =>
  record(key, `${path}:${number}: ${text}`);

export interface Read extends SourceLine {
  name: string;
  /** The source text of its default value. */
  fallback: string | undefined;
}

// The parts of a read such as `os.getenv("PORT", "80")` or `process.env.PORT || 80`.
const accessor = /(?:(?:getenv\(|environ\.get\(|environ\[|process\.env\[)\s*["']|process\.env\.)/;
const variableName = /(?<name>\w+)(?:["'][\])]?)?/;
const defaultOperator = /(?:(?<=["'])\s*,|\)?\s*(?:\|\||\?\?| or ))\s*/;
const defaultValue = /(?<fallback>(?:default=)?f?(?<quote>["'`]).*?\k<quote>|\w+)/;
const read = new RegExp(
  `${accessor.source}${variableName.source}(?:${defaultOperator.source}${defaultValue.source})?`,
  'g',
);

export const readsIn = (lines: readonly SourceLine[]): Read[] =>
  lines.flatMap((line) =>
    [...line.text.matchAll(read)].map(({ groups }) => ({
      ...line,
      name: groups?.name ?? '',
      fallback: groups?.fallback,
    })),
  );
