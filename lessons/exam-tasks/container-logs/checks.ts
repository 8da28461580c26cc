import type { Check, Look } from '../../../src/lessons/check.ts';
import { criterion, must, original, same, sameImage, saved } from '../../_helpers/criteria.ts';
import { logOf } from '../../_helpers/queries.ts';

/** Asserts that a file has the log's lines with this text. They may have a prefix, such as a timestamp. */
async function hasLines(look: Look, file: string, text: string) {
  const { ns, app = '', container } = look.values;
  const found = (await saved(look, file)).split(/\s*\n/);
  const wanted = (await logOf(look, app, container, ns))
    .split('\n')
    .filter((line) => line !== '' && line.includes(text));
  for (const line of wanted)
    must(
      found.some((each) => each.endsWith(line)),
      `${file} lacks the line "${line}".`,
    );
  same(`The number of lines in ${file}`, found.length, wanted.length);
  must(
    wanted.every((line, i) => found[i]?.endsWith(line)),
    `The lines of ${file} are not in the order of the log.`,
  );
}

export const checks: Record<string, Check> = {
  full: criterion(async (look) => {
    await hasLines(look, 'full.log', '');
  }),
  filtered: criterion(async (look, { level = '' }) => {
    await hasLines(look, 'filtered.log', level);
  }),
  debug: criterion(async (look, { app, container }) => {
    const inspector = (await original(look, 'Pod', app)).spec.ephemeralContainers?.find(
      ({ name }) => name === 'inspector',
    );
    must(inspector, `The Pod ${app} has no ephemeral container named inspector.`);
    sameImage(inspector, 'busybox:1.36');
    same('Its target container', inspector.targetContainerName, container);
  }),
};
