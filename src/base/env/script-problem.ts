// Finds out why a script or style sheet did not load, which browsers tell only the console.

import { messageOf } from '../lib/errors.ts';
import { hasWrongType, requireFile } from './file-response.ts';

/** Undefined if the host sends the file now. Also replaces a wrong response in the HTTP cache, which a reload keeps. */
export async function scriptProblem(url: string): Promise<string | undefined> {
  try {
    const response = await requireFile(fetch(url, { cache: 'reload' }));
    await response.arrayBuffer();
    const type = response.headers.get('content-type') ?? 'none';
    return hasWrongType(url, response) ? `the host sends it with the wrong Content-Type, ${type}` : undefined;
  } catch (error) {
    return messageOf(error);
  }
}
