// The result of a series of nftables commands, from which the same tables can be created in another network namespace.

import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { type Command, inDependencyOrder } from './script.ts';
import { parseElement } from './values.ts';

/** A chain with its rules by position, or a set with its elements by key. */
interface Collection {
  declaration: Command;
  members: Map<string | number, Command>;
}

export class Ruleset {
  /** A deleted table stays listed, so that `replay` deletes it too. */
  private readonly tables = new Map<string, Map<string, Collection> | undefined>();

  /**
   * Throws if the commands modify a table whose contents are unknown, such as one left by an earlier process.
   * kube-proxy then sends the whole table.
   */
  check(commands: readonly Command[]): void {
    const declared = new Set(commands.filter(({ kind }) => kind === 'table').map(({ table }) => table));
    const unknown = commands.find(({ table }) => !declared.has(table) && !this.tables.get(table));
    if (unknown) throw new RuntimeError('InvalidArgument', `nftables: no such table: ${unknown.table}`);
  }

  /** Records a command that the kernel has accepted. */
  record(command: Command): void {
    const { verb, kind, name, body } = command;
    const table = this.tables.get(command.table);
    const id = `${kind === 'chain' || kind === 'rule' ? 'chain' : 'set'} ${name}`;
    const members = table?.get(id)?.members;
    if (kind === 'table') this.recordTable(command);
    else if (kind === 'rule') members?.set(members.size, command);
    else if (kind === 'element' && verb === 'add') members?.set(parseElement(body).key, command);
    else if (kind === 'element') members?.delete(parseElement(body).key);
    else if (verb === 'flush') members?.clear();
    else if (verb === 'delete') table?.delete(id);
    else if (!members) table?.set(id, { declaration: command, members: new Map() });
  }

  private recordTable({ verb, table }: Command): void {
    const collections = this.tables.get(table) ?? new Map<string, Collection>();
    this.tables.set(table, verb === 'delete' ? undefined : collections);
    if (verb !== 'flush') return;
    // Flushing a table empties its chains, but not its sets.
    for (const { declaration, members } of collections.values()) if (declaration.kind === 'chain') members.clear();
  }

  /** Commands that replace every table with its recorded contents. */
  replay(): Command[] {
    return [...this.tables].flatMap(([table, collections]) => {
      const add: Command = { verb: 'add', kind: 'table', table, name: '', body: '' };
      // Deleting a missing table is an error, so the table is added first.
      const removal: Command[] = [add, { ...add, verb: 'delete' }];
      if (!collections) return removal;
      const contents = [...collections.values()].flatMap(({ declaration, members }) => [
        declaration,
        ...members.values(),
      ]);
      return [...removal, add, ...inDependencyOrder(contents)];
    });
  }
}
