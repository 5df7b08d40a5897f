# Logs what the program finds when it starts. It then starts one child that detaches, and one without an environment.
echo "start self=$(hostname -i) peer=$(getent hosts web | cut -d' ' -f1) on=$(ip -br -4 address show eth1 | tr -s ' ' | cut -d' ' -f3) old=$(pgrep -c -x -f 'sleep 1000')"
setsid sleep 1000 &
env -i sleep 1000 &
wait
