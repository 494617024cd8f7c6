#!/bin/bash
# Stands in for sqlplus, lsnrctl and emctl: logs each call to $ORACLE_HOME/calls and runs processes with Oracle's names.
cd "$ORACLE_HOME" || exit

spawn() {
  (exec -a "$2" sleep 300) &>/dev/null </dev/null &
  echo $! >"$1.pid"
  until grep -qaF "$2" "/proc/$!/cmdline"; do sleep 0.01; done
}

call="${0##*/} $*"
[[ $call != sqlplus* ]] || call="$ORACLE_SID $(sed -n 2p)"
[[ $call == *@(select|status)* ]] || echo "$call" >>calls
echo "$(id -un) $TNS_ADMIN" >environment
case $call in
  *startup*) spawn "$ORACLE_SID" "ora_pmon_$ORACLE_SID" && echo 'ORA-32004: deprecated parameter' ;;
  *shutdown*) kill "$(<"$ORACLE_SID.pid")" ;;
  *database_role*) echo "$(<role) MOUNTED" ;;
  *'select status'*) echo OPEN ;;
  'lsnrctl start'*) spawn "$2" "$ORACLE_HOME/bin/tnslsnr $2 -inherit" ;;
  'lsnrctl stop'*) kill "$(<"$2.pid")" ;;
  'emctl start'*) touch console ;;
  'emctl status'*) test -e console ;;
esac
