// Shared helpers for the frame's polyfills.

/** Dispatches each event to its listeners and to the `on<type>` handler. */
export class EventDispatcher extends EventTarget {
  protected emit(event: Event): void {
    this.dispatchEvent(event);
    const handler = (this as unknown as Record<string, unknown>)[`on${event.type}`];
    try {
      if (typeof handler === 'function') handler.call(this, event);
    } catch (error) {
      reportError(error);
    }
  }
}

/** Defines each name as a constant, numbered from 0, on the class and on its instances. */
export function withStates<T extends { prototype: object }>(type: T, ...names: string[]): T {
  const states = Object.fromEntries(names.map((name, i) => [name, i]));
  Object.assign(type.prototype, states);
  return Object.assign(type, states);
}
