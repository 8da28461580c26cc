cd /tmp
openssl req -x509 -nodes -newkey rsa:2048 -keyout key -out my.ca.crt -subj /CN=ca 2> /dev/null
openssl req -new -key key -subj /CN=a -out csr
sign() { openssl x509 -req -in csr -CA my.ca.crt -CAkey key "$@" 2> /dev/null | openssl x509 -noout -serial; }
sign > /dev/null; sign -CAcreateserial -set_serial 4; ls
[ "$(sign -CAcreateserial)" = "serial=$(cat my.ca.srl)" ]
echo 7F > my.ca.srl; sign; sign -CAcreateserial; echo FF > other; sign -CAserial other; cat my.ca.srl other
secret() { kubectl create secret tls t --cert $1 --key $2 --dry-run=client -o name; }
secret my.ca.crt key; secret key my.ca.crt
openssl x509 -in missing 2> /dev/null
for s in /CN=/O=a /CN=; do openssl req -x509 -key key -subj $s | openssl x509 -noout -subject | tr -d ' '; done
