// A static program of trixie's sorts its unwind tables each time it starts: for busybox that is 300,000 instructions, over a quarter of all that a command in a
// shell script takes. A program that throws no exception and cancels no thread never reads them, and tables that begin with zero count as none.

/** A copy of a 32-bit ELF program with zeros in its section .eh_frame. Throws if it has none. */
function withoutUnwindTables(program) {
  const [headers, size, count, namesAt] = [
    program.readUInt32LE(32),
    ...[46, 48, 50].map((at) => program.readUInt16LE(at)),
  ];
  const sections = Array.from({ length: count }, (_, index) => {
    const [name, offset, length] = [0, 16, 20].map((field) => program.readUInt32LE(headers + index * size + field));
    return { name, offset, length };
  });
  const names = sections[namesAt]?.offset;
  const tables = sections.find(
    ({ name }) => program.toString('latin1', names + name, names + name + 10) === '.eh_frame\0',
  );
  if (!tables) throw new Error('no unwind tables in this program');
  return Buffer.from(program).fill(0, tables.offset, tables.offset + tables.length);
}

/** Does that to these programs of a tree. */
export function blankUnwindTables(tree, paths = []) {
  for (const path of paths) tree.file(path, withoutUnwindTables(tree.entries.get(path).content), 0o755);
}
