// Checks that a static host's response is the requested file, and names the cause if it is not.

export const downloadCauses = {
  unreachable: 'the host cannot be reached',
  webPage: 'the host sent a web page instead of the file',
  mismatch: 'the file is damaged, or from another version of the site',
  status: (status: number) => `HTTP ${status}`,
};

/** The host did not send the file. `response` is what it sent instead, if anything. */
export class DownloadError extends Error {
  readonly response: Response | undefined;

  constructor(message: string, response?: Response) {
    super(message);
    this.response = response;
  }
}

class UnreachableError extends DownloadError {}

export const isTransient = (status: number): boolean => status === 408 || status === 429 || status >= 500;

const htmlStart = /^\s*<(!doctype|!--|\?xml|html|head|body|meta|title|script|h1|div|p)/i;

/** Many hosts respond to a missing file with a page and status 200. Others label every unknown type as HTML. */
async function isWebPage(response: Response): Promise<boolean> {
  if (!response.headers.get('content-type')?.includes('html')) return false;
  return htmlStart.test(await response.clone().text());
}

export const isFile = async (response: Response): Promise<boolean> => response.ok && !(await isWebPage(response));

/** Browsers refuse a script or style sheet of another type. */
export function hasWrongType(url: string, { headers }: Response): boolean {
  const type = headers.get('content-type') ?? '';
  if (url.endsWith('.js')) return !type.includes('script');
  if (url.endsWith('.css')) return !type.includes('css');
  return false;
}

/** Rejects with a DownloadError unless the response is the requested file, which must not be HTML. */
export async function requireFile(request: Promise<Response>): Promise<Response> {
  const response = await request.catch((error) => {
    throw error instanceof TypeError ? new UnreachableError(downloadCauses.unreachable) : error;
  });
  if (!response.ok) throw new DownloadError(downloadCauses.status(response.status), response);
  if (await isWebPage(response)) throw new DownloadError(downloadCauses.webPage, response);
  return response;
}

/** Whether the host has responded that it has no such file. */
export function isMissing(error: unknown): boolean {
  return error instanceof DownloadError && !!error.response && !isTransient(error.response.status);
}

/** Whether no response arrived, as when the browser is offline. */
export const isUnreachable = (error: unknown): boolean => error instanceof UnreachableError;
