// Counters by name, for a proxy's statistics.

export class Counters extends Map<string, number> {
  add(name: string, amount = 1): void {
    this.set(name, (this.get(name) ?? 0) + amount);
  }
}
