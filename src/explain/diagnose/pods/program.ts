// What is known about the program in a container: its files, and where its source reads variables.

import type { ConfigMap, Container, Pod, VolumeMount } from '../../../api/generated/types.ts';
import { type ImageFiles, notableLines, type SourceLine } from '../../../cri/inspection.ts';
import { joinPath } from '../../../files/path.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import { mountOver } from './file-errors.ts';

/** Undefined for a bundled image, and where the node cannot be inspected. */
export const imageFiles = async (reader: ClusterReader, pod: Pod, spec: Container): Promise<ImageFiles | undefined> =>
  (await reader.files(pod))?.find(({ name }) => name === spec.name);

const sourceFile = /\.(?:py|[cm]?js|env)$/;
const interpreter = /^(?:python[\d.]*|node)$/;

async function mountedSource(reader: ClusterReader, pod: Pod, { name, mountPath, subPath }: VolumeMount) {
  const volume = pod.spec.volumes?.find((each) => each.name === name)?.configMap;
  if (!volume || volume.items) return [];
  const key = { kind: 'ConfigMap', namespace: pod.metadata.namespace, name: volume.name ?? '' };
  const configMap = await find<ConfigMap>(reader, key);
  return Object.entries(configMap?.data ?? {})
    .filter(([file]) => sourceFile.test(file) && (!subPath || subPath === file))
    .flatMap(([file, text]) => notableLines(subPath ? mountPath : joinPath(mountPath, file), text));
}

/** The program's notable source lines, from the image, mounted ConfigMaps and a script on the command line. */
export async function sourceLines(reader: ClusterReader, pod: Pod, spec: Container): Promise<SourceLine[]> {
  const argv = [...(spec.command ?? []), ...(spec.args ?? [])];
  const mounted = await Promise.all((spec.volumeMounts ?? []).map((mount) => mountedSource(reader, pod, mount)));
  const image = await imageFiles(reader, pod, spec);
  const inImage = (image?.lines ?? []).filter(({ path }) => !mountOver(spec, path));
  const inline = interpreter.test(argv[0] ?? '') ? notableLines('its command', argv.at(-1) ?? '') : [];
  return [...inImage, ...mounted.flat(), ...inline];
}

export const placeOf = ({ path, number }: Omit<SourceLine, 'text'>): string => `line ${number} of ${path}`;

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
