// The files that have a tab. Nothing here changes a file.

/** Opening another tab closes the least recently used one. */
const maxTabs = 12;

interface Saved {
  names: string[];
  /** The tab that the next preview replaces, or ''. */
  preview: string;
  /** Most recently used first. Earlier releases did not store it. */
  recent?: string[] | undefined;
}

/** A few files all get a tab. Of many, only the first and those outside folders do. */
function defaultTabs(files: string[]): string[] {
  if (files.length <= maxTabs) return files;
  return files.filter((name, index) => index === 0 || !name.includes('/')).slice(0, maxTabs);
}

export class Tabs {
  readonly #onChange: () => void;
  readonly #mustStay: (name: string) => boolean;
  #names: string[] = [];
  #recent: string[] = [];
  #preview = '';
  /** Only getters read this, so that an effect can open a tab without depending on the tabs. */
  #revision = $state.raw({});

  constructor(onChange: () => void, mustStay: (name: string) => boolean) {
    this.#onChange = onChange;
    this.#mustStay = mustStay;
  }

  get saved(): Saved {
    void this.#revision;
    return { names: this.#names, preview: this.#preview, recent: this.#recent };
  }

  get names(): readonly string[] {
    return this.saved.names;
  }

  /** Most recently used first. */
  get recent(): readonly string[] {
    void this.#revision;
    return this.#recent;
  }

  get active(): string {
    return this.recent[0] ?? '';
  }

  restore(files: string[], saved: Saved | null, active: string): void {
    const wanted = Array.isArray(saved?.names) ? saved.names : defaultTabs(files);
    this.#names = [...new Set([...wanted, active])].filter((name) => files.includes(name));
    const byRecency = new Set([active, saved?.recent ?? [], wanted].flat());
    this.#recent = [...byRecency].filter((name) => this.#names.includes(name));
    this.#preview = this.#names.find((name) => name === saved?.preview) ?? '';
    this.#revision = {};
  }

  open(name: string, preview: boolean): void {
    if (!this.#names.includes(name)) {
      if (preview) {
        this.close(this.#preview);
        this.#preview = name;
      }
      if (this.#names.length >= maxTabs) {
        const leastRecent = this.#recent.findLast((each) => !this.#mustStay(each));
        this.close(leastRecent ?? '');
      }
      this.#names = [...this.#names, name];
    } else if (!preview) this.keep(name);
    this.#recent = [...new Set([name, ...this.#recent])];
    this.#changed();
  }

  /** Turns a preview into an ordinary tab. */
  keep(name: string): void {
    if (this.#preview !== name) return;
    this.#preview = '';
    this.#changed();
  }

  close(name: string): void {
    if (!this.#names.includes(name)) return;
    this.keep(name);
    this.#names = this.#names.filter((each) => each !== name);
    this.#recent = this.#recent.filter((each) => each !== name);
    this.#changed();
  }

  reorder(name: string, index: number): void {
    if (!this.#names.includes(name)) return;
    this.#names = this.#names.filter((each) => each !== name).toSpliced(index, 0, name);
    this.#changed();
  }

  #changed(): void {
    this.#revision = {};
    this.#onChange();
  }
}
