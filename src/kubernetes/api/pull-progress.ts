// The progress of an image pull, as a node reports it in its Pulling Events.

import { formatMegabytes } from '../../base/lib/encoding/bytes.ts';

export const pullProgress = (done: number, total: number): string =>
  `${formatMegabytes(done)} of ${formatMegabytes(total)}`;

const pullProgressPattern = /Pulling image "(?<image>.+)": (?<text>(?<done>[\d.]+) MB of (?<total>[\d.]+) MB)$/;

/** The progress at the end of a Pulling Event's message. */
export function parsePullProgress(message = '') {
  const { image, text, done, total } = pullProgressPattern.exec(message)?.groups ?? {};
  if (!image || !text) return undefined;
  const percent = Math.floor((100 * Number(done)) / Number(total)) || 0;
  return { image, text, percent };
}
