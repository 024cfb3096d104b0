# The workload. Its image has no /bin/sh.

# always MESSAGE COMMAND…: prints an assertion that the command succeeds.
always() {
  local holds=true
  "${@:2}" || holds=false
  echo '{"antithesis_assert":{"display_type":"Always","message":"'"$1"'","condition":'$holds'}}'
}
answers() { read -r < "/dev/tcp/$1/7000" && [[ $REPLY == $2 ]]; }

cd "$ANTITHESIS_OUTPUT_DIR"
always 'health of the image' test -e /marks/healthy >> own.jsonl
always 'timeout' test ! -e /marks/overrun >> own.jsonl
echo 'no assertion' > notes.json
echo '{"antithesis_setup":{"status":"complete"}}' > sdk.json

until answers db2 '*'; do sleep 0.2; done
while answers db1 '*'; do sleep 0.2; done
"$ANTITHESIS_STOP_FAULTS" 100
always 'healed' answers db2 "10.$NET.7.*" > draft
mv draft moved.jsonl
always 'by address' answers "10.$NET.7.11" '*' >> sdk.jsonl
always 'by name' answers gateway "10.$NET.6.1" >> sdk.jsonl
always 'shared' test -e /marks/db1 -a -e /marks/gateway -a -e /marks/hook >> sdk.jsonl
through-library "$(always 'job' test "$(< /marks/buckets)" = once)"
