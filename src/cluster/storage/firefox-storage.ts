// In Firefox 153, localStorage.getItem can return null for a key that is listed and stored, so that a backup omits it.
// Firefox loads values lazily and counts them; the likely cause is that it also counts keys added in the meantime.
// `npm run test:upgrade -- --from=5b7677c --browser=firefox` exposed this.

/** Makes setItem load every value before it adds a key. Once is not enough: Firefox drops them when the page is idle. */
export function loadValuesBeforeAddingKeys(): void {
  const { setItem } = Storage.prototype;
  Storage.prototype.setItem = function (key, value) {
    if (this.getItem(key) === null) Object.keys(this).forEach(this.getItem, this);
    setItem.call(this, key, value);
  };
}
