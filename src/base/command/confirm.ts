// Reads the response to a yes-or-no prompt.

const yesOnFirstLine = /^y(es)?\s*(\n|$)/i;

export async function readConfirmation(io: { stdin?: ReadableStream<Uint8Array> | undefined }): Promise<boolean> {
  const reader = io.stdin?.getReader();
  let answer = '';
  while (reader && !answer.includes('\n')) {
    const { done, value } = await reader.read();
    if (done) break;
    answer += new TextDecoder().decode(value);
  }
  reader?.releaseLock();
  return yesOnFirstLine.test(answer.trim());
}
