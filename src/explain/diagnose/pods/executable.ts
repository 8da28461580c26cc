// Why the kernel refused to execute a file. One error has several causes, which the file's first bytes distinguish.

import type { Container } from '../../../api/generated/types.ts';
import type { Executable } from '../../../cri/inspection.ts';
import { code, type Finding, finding } from '../../explanation.ts';
import { enableEmulation } from './emulation.ts';
import { mountOver } from './file-errors.ts';

const execNotFound = /^(?:exec |standard_init_linux).*no such file/i;

function fileFault(file: Executable, badFormat: boolean): Finding | undefined {
  const path = code(file.path);
  if (file.format === 'script' && file.crlf) {
    return finding(
      `${path} has Windows (CRLF) line endings, so its shebang names an interpreter that ends in a carriage return.`,
      'Save the script with LF line endings.',
    );
  }
  if (file.format === 'script' && !badFormat) {
    return finding(
      `${path} exists, but the kernel could not load ${code(file.interpreter)}, the interpreter in its shebang.`,
      'Name an interpreter that the image has, such as #!/bin/sh.',
    );
  }
  if (file.format === 'text') {
    if (file.bom) {
      return finding(
        `${path} starts with a byte order mark, so the kernel finds no shebang.`,
        'Save the script as UTF-8 without a BOM.',
      );
    }
    return finding(
      `${path} is a text file whose first line is not a shebang.`,
      'Make #!/bin/sh its first line, or run it as ["sh", "the script"].',
    );
  }
  if (file.format === 'elf' && file.architecture === 'amd64' && badFormat) {
    return { text: `${path} is built for amd64, and the node is 386.`, fix: enableEmulation };
  }
  if (file.format === 'elf' && !['386', 'amd64'].includes(file.architecture)) {
    return finding(
      `${path} is built for ${file.architecture}, and the node is 386.`,
      "Use an image built for the node's architecture.",
    );
  }
  if (file.format === 'elf' && !badFormat) {
    return finding(
      `${path} exists and is a binary. Likely cause: the image lacks its dynamic loader, as with a glibc program on Alpine.`,
      'Link it statically, or use the base image that it was built on.',
    );
  }
  return undefined;
}

/**
 * `line`: the runtime's error. `executable`: what the container's command resolves to, where the node could read it.
 */
export function execFailure(line: string, spec: Container, executable: Executable | undefined): Finding | undefined {
  const badFormat = /exec format error/i.test(line);
  if (!badFormat && !execNotFound.test(line)) return undefined;
  // An entrypoint script may be reporting on another file.
  const file = /^exec /.test(line) ? executable : undefined;
  const found = file && fileFault(file, badFormat);
  if (found?.fix.command) return found;
  if (found) {
    const mount = mountOver(spec, file.path);
    const place = mount
      ? `The file is in the volume ${code(mount.name)}.`
      : 'The file is in the image, so a change to it needs a new build.';
    return { ...found, fix: { text: `${found.fix.text} ${place}`, outsidePod: true } };
  }
  if (badFormat) {
    return finding(
      'Likely cause: a script without a shebang, or a binary for another CPU architecture.',
      "Check the file's first line, and compare the image's architecture with the node's.",
      'kubectl get nodes -L kubernetes.io/arch',
    );
  }
  return finding(
    'Likely cause: the file exists, but its interpreter or dynamic loader does not; CRLF line endings have the same effect.',
    'Check its shebang (#!/bin/sh), and save it with LF line endings.',
  );
}
