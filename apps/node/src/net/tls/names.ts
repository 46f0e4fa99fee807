/**
 * By this name nodes call each other in the handshake, whatever their addresses are: whoever is called so shows the
 * certificate for nodes, and asks for one of their authority. The certificate itself is checked for the true address.
 */
export const peerServerName = "node.quorate.internal";
