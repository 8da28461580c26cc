# Backups, refusals that protect files, links and modes.
echo a > s; sed -i.bak s/a/z/ s
mkdir x y z; echo 1 > x/f; echo 2 > y/f; mv x/f y/f z
echo k > k; mv k missing/
ln -s x link; rm link/; cat x
cp -a z copy; cp -b s k; echo n | rm -i k; ln k hard; stat -c %h k; rm hard
mkdir -p p/q; ln -s p/q deep; echo 1 | tee deep/../u u
echo >&2; for mode in u=rwx,g=rx,o= go-r a+x =r; do umask $mode; umask; done; umask u=z; umask q
umask 077; umask -S; echo secret | tee -a appended
