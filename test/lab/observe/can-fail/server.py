"""Answers "leader". While /run/slow exists, it logs an error and answers late. While /run/broken exists, it does not answer."""
import os, socketserver, time


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        if os.path.exists('/run/slow'):
            print('ERROR slow', flush=True)
            time.sleep(1)
        if not os.path.exists('/run/broken'):
            self.wfile.write(b'leader')


server = socketserver.ThreadingTCPServer(('', 7000), Handler)
server.handle_error = lambda *_: None
server.socket.listen(128)
server.serve_forever(3600)
